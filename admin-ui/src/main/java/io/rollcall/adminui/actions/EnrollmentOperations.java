package io.rollcall.adminui.actions;

import io.rollcall.adminui.ConsoleAudit.UserAction;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleEnrollment.CreatedToken;
import io.rollcall.adminui.page.Formats;
import io.rollcall.adminui.page.Operation;
import io.rollcall.adminui.page.Operation.Done;
import io.rollcall.adminui.viewer.Role;
import io.rollcall.records.IdentityName;
import io.rollcall.records.JoinTokenOptions;
import io.rollcall.records.JoinTokenRecord;
import io.rollcall.records.KubernetesRule;
import io.rollcall.records.ManagedNamespace;
import io.rollcall.records.NamespaceSettings;
import io.rollcall.text.Durations;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The operations of {@link ConsoleEnrollment}, which manage namespaces, join tokens and identities. */
public final class EnrollmentOperations {

    private EnrollmentOperations() {}

    public static Operation<Done> createNamespace(String name, NamespaceSettings settings) {
        return Operation.withoutResult(
                new UserAction("create-namespace", name + ": " + describe(settings)),
                Role.ADMINISTRATOR,
                ConsoleBackend.GATEWAY,
                (gateway, actor, reason) -> gateway.enrollment().createNamespace(actor, name, settings));
    }

    /** @param previous the namespace as the user saw it */
    public static Operation<Done> configureNamespace(ManagedNamespace previous, NamespaceSettings settings) {
        String details = previous.name() + ": " + describe(settings) + " (was " + describe(previous.settings()) + ")";
        return Operation.withoutResult(
                new UserAction("configure-namespace", previous.name(), details),
                Role.ADMINISTRATOR,
                ConsoleBackend.GATEWAY,
                (gateway, actor, reason) -> gateway.enrollment().configureNamespace(actor, previous, settings));
    }

    /** See {@link ConsoleEnrollment#rotateCa}. */
    public static Operation<ManagedNamespace> rotateCa(String namespace, boolean immediately) {
        return new Operation<>(
                new UserAction("rotate-ca", namespace, namespace + (immediately ? ", immediately" : "")),
                Role.ADMINISTRATOR,
                immediately ? ConsoleBackend.GATEWAY : namespace,
                (gateway, actor, reason) -> gateway.enrollment().rotateCa(actor, namespace, immediately));
    }

    public static Operation<CreatedToken> createJoinToken(String namespace, JoinTokenOptions options) {
        String details = options.describe() + " of " + namespace + ", "
                + Formats.count(options.maxUses(), "use", "uses") + " within " + Durations.format(options.lifetime());
        return new Operation<>(
                new UserAction("create-join-token", namespace, node(options.identity()), details),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> gateway.enrollment().createJoinToken(actor, namespace, options));
    }

    /** @param token a stored token, so that a secret that a user enters as the id cannot reach the audit log */
    public static Operation<Done> revokeJoinToken(JoinTokenRecord token) {
        String namespace = token.namespace().name();
        return Operation.withoutResult(
                new UserAction("revoke-join-token", namespace, "join token " + token.id() + " of " + namespace),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> gateway.enrollment().revokeJoinToken(actor, namespace, token.id(), reason));
    }

    /** See {@link ConsoleEnrollment#revoke}. */
    public static Operation<Optional<String>> revokeIdentity(String namespace, IdentityName name) {
        return new Operation<>(
                new UserAction("revoke-identity", namespace, node(name), name + " of " + namespace),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> gateway.enrollment().revoke(actor, namespace, name, reason));
    }

    public static Operation<Done> forgetIdentity(String namespace, IdentityName name) {
        return Operation.withoutResult(
                new UserAction("forget-identity", namespace, node(name), name + " of " + namespace),
                Role.ADMINISTRATOR,
                namespace,
                (gateway, actor, reason) -> gateway.enrollment().forget(actor, namespace, name));
    }

    private static String node(@Nullable IdentityName identity) {
        return identity != null && identity.nodeId().isPresent() ? identity.name() : "";
    }

    private static String describe(NamespaceSettings settings) {
        KubernetesRule rule = settings.kubernetes();
        return "credential lifetime " + Durations.format(settings.credentialLifetime())
                + (settings.certificateOnlyDiscovery() ? ", discovery without a token" : "")
                + (rule == null ? "" : ", " + describe(rule));
    }

    private static String describe(KubernetesRule rule) {
        return "nodes " + rule.nodeIds() + " for StatefulSet " + rule.namespace() + "/" + rule.statefulSet()
                + " with service account " + rule.serviceAccount()
                + (rule.issuer().isEmpty() ? "" : " of " + rule.issuer() + " with keys from " + rule.jwks());
    }
}
