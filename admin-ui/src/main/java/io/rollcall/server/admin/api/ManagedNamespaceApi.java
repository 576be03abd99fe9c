package io.rollcall.server.admin.api;

import com.google.common.collect.Streams;
import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.actions.EnrollmentOperations;
import io.rollcall.server.admin.actions.RegistryOperations;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.ManagedNamespace;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.NodeIdRange;
import io.rollcall.server.tenant.state.Throwaway;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Serves the routes that create managed namespaces, rotate their CAs, and configure any namespace. */
public record ManagedNamespaceApi(AuditedActions actions, Clock clock) {

    private static final String LIFETIME = "credential_lifetime";
    private static final String DISCOVERY = "discovery_credentials";
    private static final String KUBERNETES = "kubernetes";
    private static final String IDLE_TIME = "delete_when_idle";
    private static final List<String> ISSUING = List.of(LIFETIME, DISCOVERY, KUBERNETES);

    public void register(RoutesConfig routes) {
        routes.post("/api/v1/namespaces", this::create);
        routes.patch("/api/v1/namespaces/{name}", this::configure);
        routes.delete("/api/v1/namespaces/{name}", this::delete);
        routes.post("/api/v1/namespaces/{name}/rotate-ca", this::rotateCa);
    }

    /**
     * Returns the managed namespace in the request's path. Responds with 404 if the namespace does not exist, and with
     * 409 if it uses an external CA.
     */
    static ManagedNamespace requested(Context ctx) {
        return Viewer.of(ctx).managedNamespace(ctx.pathParam("name"));
    }

    private void create(Context ctx) throws ChangeRefusedException {
        JsonBody body = body(ctx, "name");
        String name = body.parsed("name", RoleBindings::requireValidName).orElseThrow(() -> body.missing("name"));

        Optional<Duration> idleTime =
                body.seconds(IDLE_TIME).map(time -> body.validated(IDLE_TIME, () -> Throwaway.requireValid(time)));
        Operation<?> creation = EnrollmentOperations.createNamespace(
                Viewer.of(ctx), name, settings(body, IssuanceRules.DEFAULT), own(body), idleTime.orElse(null));
        actions.requireRole(ctx, creation);
        EnrollmentFacade facade = Viewer.of(ctx).facade().enrollment();
        // If the namespace already exists and matches the request, succeed without a change, so that a script can be
        // run again. Settings that the request omits are not compared, because the script may have set them in a later
        // step. The exception is the idle time, after which a throwaway namespace is deleted. A request without an idle
        // time asks for a permanent namespace, so an existing throwaway namespace does not match it.
        boolean isNew = !facade.hasSettings(name, own(body), current -> settings(body, current))
                || !facade.namespace(name).flatMap(ManagedNamespace::idleTime).equals(idleTime);
        if (isNew) {
            actions.perform(ctx, creation, "");
            ctx.status(HttpStatus.CREATED);
        }
        Viewer owner = Viewer.of(ctx).refreshed();
        ctx.json(NamespaceJson.managed(
                        owner.managedNamespace(name), owner.facade().enrollment(), clock.instant())
                .put("changed", isNew));
    }

    private void configure(Context ctx) throws ChangeRefusedException {
        JsonBody body = body(ctx, JsonBody.REASON);
        NamespaceRecord previous = Viewer.of(ctx).record(ctx.pathParam("name"));
        if (body.has(IDLE_TIME)) {
            throw body.invalid(IDLE_TIME, "can be set only when a managed namespace is created");
        }
        IssuanceRules issuing = ISSUING.stream().anyMatch(body::has)
                ? settings(body, requested(ctx).settings())
                : null;
        Operation<?> change = EnrollmentOperations.configureNamespace(Viewer.of(ctx), previous, own(body), issuing);
        String reason = body.optionalReason();
        actions.requireRole(ctx, change);
        EnrollmentFacade facade = Viewer.of(ctx).facade().enrollment();
        if (!facade.hasSettings(previous.name(), own(body), issuing == null ? null : current -> issuing)) {
            actions.perform(ctx, change, reason);
        }
        if (previous.issued() == null) {
            ctx.json(Map.of("name", previous.name(), "settings", NamespaceJson.settings(previous.name(), facade)));
        } else {
            respond(ctx, requested(ctx));
        }
    }

    private static JsonBody body(Context ctx, String otherField) {
        Stream<String> own = Setting.ofNamespaces().stream().map(Setting::field);
        return JsonBody.of(
                ctx,
                Streams.concat(Stream.of(otherField, IDLE_TIME), ISSUING.stream(), own)
                        .toArray(String[]::new));
    }

    private static NamespaceSettings own(JsonBody body) {
        NamespaceSettings changes = NamespaceSettings.NONE;
        for (Setting<?> setting : Setting.ofNamespaces()) {
            NamespaceSettings others = changes;
            changes = body.parsed(setting.field(), text -> others.with(setting, text))
                    .orElse(others);
        }
        return changes;
    }

    private void rotateCa(Context ctx) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(ctx, "immediately", "force", JsonBody.REASON);
        String name = requested(ctx).name();
        if (body.flag("force") && body.flag("immediately")) {
            throw new BadRequestResponse("force and immediately cannot be combined");
        }
        Operation<ManagedNamespace> rotation = body.flag("force")
                ? EnrollmentOperations.forceRotation(name)
                : EnrollmentOperations.rotateCa(name, body.flag("immediately"));
        respond(ctx, actions.perform(ctx, rotation, body.optionalReason()));
    }

    private void respond(Context ctx, ManagedNamespace namespace) {
        ctx.json(NamespaceJson.managed(namespace, Viewer.of(ctx).facade().enrollment(), clock.instant()));
    }

    /** Returns a copy of {@code base} in which the settings from the request's body replace the previous values. */
    private static IssuanceRules settings(JsonBody body, IssuanceRules base) {
        Duration lifetime = body.seconds(LIFETIME).orElse(body.isNull(LIFETIME) ? null : base.explicitLifetime());
        boolean certificateOnly =
                body.parsed(DISCOVERY, ManagedNamespaceApi::isCertificateOnly).orElse(base.certificateOnlyDiscovery());
        KubernetesRule rule = body.object(
                        KUBERNETES,
                        "namespace",
                        "service_account",
                        "stateful_set",
                        "node_ids",
                        "issuer",
                        "jwks",
                        "jwks_ca")
                .map(fields -> body.validated(KUBERNETES, () -> rule(fields)))
                .orElse(body.isNull(KUBERNETES) ? null : base.kubernetes());

        return body.validated(LIFETIME, () -> new IssuanceRules(lifetime, certificateOnly, rule));
    }

    private static boolean isCertificateOnly(String credentials) {
        return switch (credentials) {
            case NamespaceJson.BOTH -> false;
            case NamespaceJson.CERTIFICATE -> true;
            default -> throw new IllegalArgumentException("invalid value (expected: both or certificate)");
        };
    }

    private static KubernetesRule rule(JsonBody fields) {
        return new KubernetesRule(
                fields.requiredText("namespace"),
                fields.requiredText("service_account"),
                fields.requiredText("stateful_set"),
                fields.parsed("node_ids", NodeIdRange::parse).orElseThrow(() -> fields.missing("node_ids")),
                fields.text("issuer").orElse(""),
                fields.text("jwks").orElse(""),
                fields.text("jwks_ca").orElse(""));
    }

    private void delete(Context ctx) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(ctx, "confirm", "force", JsonBody.REASON);
        String name = RegistryOperations.servedOrStoredNamespace(Viewer.of(ctx), ctx.pathParam("name"));
        Operation<Boolean> operation = RegistryOperations.deleteNamespace(Viewer.of(ctx), name, body.flag("force"));
        actions.requireRole(ctx, operation);
        if (!body.requiredText("confirm").equals(name)) {
            throw body.invalid("confirm", "invalid value (expected: the namespace's name, " + name + ")");
        }
        boolean isComplete = actions.perform(ctx, operation, body.optionalReason());
        ctx.status(isComplete ? HttpStatus.OK : HttpStatus.ACCEPTED).json(new Deletion(name, isComplete));
    }

    record Deletion(String namespace, boolean complete) {}
}
