package io.rollcall.server.admin.actions;

import com.google.common.collect.Maps;
import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.Operation.Done;
import io.rollcall.server.admin.viewer.Delegation;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.EnrollmentFacade.CreatedToken;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.state.IdentityName;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.JoinTokenOptions;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The operations of {@link EnrollmentFacade}, which manage namespaces and join tokens. */
public final class EnrollmentOperations {

    private EnrollmentOperations() {}

    public static Operation<Done> createNamespace(
            Viewer viewer,
            String name,
            IssuanceRules settings,
            NamespaceSettings requested,
            @Nullable Duration idleTime) {
        String lifetime = idleTime == null ? "" : ", deleted when idle for " + Durations.format(idleTime);
        NamespaceSettings own = viewer.facade().enrollment().withInitialTimeouts(requested);
        return Operation.withoutResult(
                        new UserAction("create-namespace", name + ": " + describe(settings, own.values()) + lifetime),
                        Role.ADMINISTRATOR,
                        NamespaceName.GATEWAY,
                        (gateway, actor, reason) ->
                                gateway.enrollment().createNamespace(actor, name, settings, own, idleTime))
                .with(viewer.facade().enrollment().delegation(name, Delegation.fields(own, settings, idleTime)));
    }

    /**
     * Returns the operation that changes a namespace's settings.
     *
     * @param previous the namespace's record as the user saw it before the change
     */
    public static Operation<Done> configureNamespace(
            Viewer viewer, NamespaceRecord previous, NamespaceSettings changes, @Nullable IssuanceRules issuing) {
        String before = describe(
                issuing == null
                        ? null
                        : Objects.requireNonNull(previous.issued()).settings(),
                Maps.toMap(
                        changes.values().keySet(),
                        key -> previous.settings().values().getOrDefault(key, NamespaceSettings.DEFAULT)));
        String details = previous.name() + ": " + describe(issuing, changes.values()) + " (was " + before + ")";
        return Operation.withoutResult(
                        new UserAction("configure-namespace", previous.name(), details),
                        Role.ADMINISTRATOR,
                        EnrollmentFacade.scope(previous, changes, issuing),
                        (gateway, actor, reason) ->
                                gateway.enrollment().configureNamespace(actor, previous, changes, issuing))
                .with(viewer.facade()
                        .enrollment()
                        .delegation(previous.name(), Delegation.fields(previous, changes, issuing)));
    }

    /** See {@link EnrollmentFacade#rotateCa}. */
    public static Operation<ManagedNamespace> rotateCa(String namespace, boolean immediately) {
        return new Operation<>(
                new UserAction("rotate-ca", namespace, namespace + (immediately ? ", immediately" : "")),
                Role.ADMINISTRATOR,
                immediately ? NamespaceName.GATEWAY : namespace,
                (gateway, actor, reason) -> gateway.enrollment().rotateCa(actor, namespace, immediately));
    }

    /** See {@link EnrollmentFacade#forceRotation}. */
    public static Operation<ManagedNamespace> forceRotation(String namespace) {
        return new Operation<>(
                new UserAction("rotate-ca", namespace, namespace + ", next step forced"),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> gateway.enrollment().forceRotation(actor, namespace));
    }

    public static Operation<CreatedToken> createJoinToken(String namespace, JoinTokenOptions options) {
        String details = options.describe() + " of " + namespace + ", "
                + Formats.count(options.maxUses(), "use", "uses") + " within " + Durations.format(options.lifetime())
                + (options.description().isEmpty() ? "" : ": " + options.description());
        return new Operation<>(
                new UserAction("create-join-token", namespace, node(options.identity()), details),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> gateway.enrollment().createJoinToken(actor, namespace, options));
    }

    /**
     * Returns the operation that revokes a join token. It takes the stored token instead of an ID, because a user may
     * enter the whole secret as the ID by mistake, and the secret must not reach the audit log.
     */
    public static Operation<Done> revokeJoinToken(JoinTokenRecord token) {
        String namespace = token.namespace().name();
        return Operation.withoutResult(
                new UserAction("revoke-join-token", namespace, "join token " + token.id() + " of " + namespace),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> gateway.enrollment().revokeJoinToken(actor, namespace, token.id(), reason));
    }

    /** Returns a stored join token. Responds with 404 if there is none that the viewer may see. */
    public static JoinTokenRecord joinToken(Viewer viewer, String namespace, String id) {
        return viewer
                .facade()
                .enrollment()
                .joinTokens(viewer.managedNamespace(namespace).name())
                .stream()
                .filter(token -> token.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse("The namespace has no join token with this id."));
    }

    static String node(@Nullable IdentityName identity) {
        return identity != null && identity.nodeId().isPresent() ? identity.name() : "";
    }

    private static String describe(@Nullable IssuanceRules issuing, Map<String, String> own) {
        List<String> parts = new ArrayList<>(issuing == null ? List.of() : List.of(describe(issuing)));
        own.forEach((setting, value) -> parts.add(setting + " " + value));
        return String.join(", ", parts);
    }

    private static String describe(IssuanceRules settings) {
        KubernetesRule rule = settings.kubernetes();
        return "credential lifetime "
                + (settings.explicitLifetime() == null ? "default" : Durations.format(settings.explicitLifetime()))
                + (settings.certificateOnlyDiscovery() ? ", discovery without a token" : "")
                + (rule == null ? "" : ", " + describe(rule));
    }

    /** Describes which pods a Kubernetes rule lets enroll, for the audit log. */
    public static String describe(KubernetesRule rule) {
        return "nodes " + rule.nodeIds() + " for StatefulSet " + rule.namespace() + "/" + rule.statefulSet()
                + " with service account " + rule.serviceAccount()
                + (rule.issuer().isEmpty() ? "" : " of " + rule.issuer() + " with keys from " + rule.jwks());
    }
}
