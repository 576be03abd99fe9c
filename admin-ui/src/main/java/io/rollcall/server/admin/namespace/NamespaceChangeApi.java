package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.ClusterTypes.ClusterReset;
import io.rollcall.admin.NamespaceTypes;
import io.rollcall.admin.NamespaceTypes.CaRotation;
import io.rollcall.admin.NamespaceTypes.ComparisonResult;
import io.rollcall.admin.NamespaceTypes.DeletionResult;
import io.rollcall.admin.NamespaceTypes.NamespaceChangeResult;
import io.rollcall.admin.NamespaceTypes.NamespaceComparison;
import io.rollcall.admin.NamespaceTypes.NamespaceConfiguration;
import io.rollcall.admin.NamespaceTypes.NamespaceDeletion;
import io.rollcall.admin.NamespaceTypes.NewNamespace;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.ActionRoutes;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Mode;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Result;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.time.Clock;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves the routes that create, update and delete namespaces, rotate their CAs and reset their clusters. POST, PUT and
 * PATCH take the same {@link NamespaceDocument}, and differ only in their {@link Mode}.
 */
public record NamespaceChangeApi(AuditedActions actions, Clock clock) {
    public void register(RoutesConfig routes) {
        routes.post("/api/v1/namespaces", this::create);
        routes.put("/api/v1/namespaces/{name}", LargeBodies.ifLarge(this::apply));
        routes.post("/api/v1/compare-namespaces", this::compare);
        routes.patch("/api/v1/namespaces/{name}", this::update);
        routes.delete("/api/v1/namespaces/{name}", this::delete);
        routes.post("/api/v1/namespaces/{name}/rotate-ca", this::rotateCa);
        ActionRoutes recovery = new ActionRoutes(routes, actions);
        recovery.post(
                "/api/v1/namespaces/{name}/reset",
                ClusterReset.class,
                ClusterReset::reason,
                NamespaceChangeApi::resetBootstrap);
        recovery.post(
                "/api/v1/namespaces/{name}/clear-leader",
                ctx -> NamespaceOperations.clearLeader(Viewer.of(ctx).summary(ctx.pathParam("name"))));
    }

    private void create(Context ctx) throws ChangeRefusedException {
        requireOnlyFlags(ctx, "dry_run");
        NewNamespace request = JsonBody.of(ctx, NewNamespace.class);
        String name = JsonBody.validated("name", () -> RoleBindings.requireValidName(request.name()));
        NamespaceTypes.NamespaceChange body = withoutResets(request.change());
        perform(ctx, name, body, namespaces(ctx).change(document(name, body), Mode.CREATE));
    }

    private void update(Context ctx) throws ChangeRefusedException {
        requireOnlyFlags(ctx, "dry_run");
        NamespaceTypes.NamespaceChange body = withoutResets(JsonBody.of(ctx, NamespaceTypes.NamespaceChange.class));
        NamespaceRecord seen = Viewer.of(ctx).record(ctx.pathParam("name"));
        perform(ctx, seen.name(), body, namespaces(ctx).update(seen, document(seen.name(), body)));
    }

    private void compare(Context ctx) {
        requireMayApply(ctx);
        NamespaceComparison request = JsonBody.of(ctx, NamespaceComparison.class);
        Mode mode = request.resetOmitted() ? Mode.DECLARE : Mode.APPLY;
        List<String> unchanged = request.namespaces().stream()
                .map(it -> document(it.name(), new NamespaceTypes.NamespaceChange(it.document(), null, null, false)))
                .filter(document -> NamespaceOperations.hasNoEffect(
                        ctx, actions, namespaces(ctx).change(document, mode)))
                .map(document -> document.name().value())
                .toList();
        ctx.json(new ComparisonResult(unchanged));
    }

    private void requireMayApply(Context ctx) {
        if (!Viewer.of(ctx).access().canCreateNamespaces()) {
            actions.requireGatewayAdministrator(ctx, "apply namespaces");
        }
    }

    private void apply(Context ctx) throws ChangeRefusedException {
        requireMayApply(ctx);
        requireOnlyFlags(ctx, "dry_run", "trust_only");
        String name = ctx.pathParam("name");
        NamespaceTypes.NamespaceChange body = JsonBody.of(ctx, NamespaceTypes.NamespaceChange.class);
        if (new Parameters(ctx).flag("trust_only")) {
            perform(ctx, name, body, namespaces(ctx).change(document(name, withoutResets(body)), Mode.WATCH));
        } else {
            Mode mode = body.resetOmitted() ? Mode.DECLARE : Mode.APPLY;
            perform(ctx, name, body, namespaces(ctx).change(document(name, body), mode));
        }
    }

    private static NamespaceTypes.NamespaceChange withoutResets(NamespaceTypes.NamespaceChange body) {
        if (body.resetOmitted()) {
            throw JsonBody.invalid("reset_omitted", "only PUT without trust_only accepts this field");
        }
        return body;
    }

    /**
     * Refuses other parameters. If a misspelled {@code dry_run} were ignored, the request would change the namespace.
     */
    private static void requireOnlyFlags(Context ctx, String... flags) {
        ctx.queryParamMap().forEach((key, values) -> {
            if (!List.of(flags).contains(key) || !String.join(",", values).matches("true|false")) {
                throw new BadRequestResponse(
                        key + ": invalid parameter (expected: " + String.join(" or ", flags) + ", as true or false)");
            }
        });
    }

    private static NamespaceDocument document(String name, NamespaceTypes.NamespaceChange body) {
        Map<String, byte[]> files = new HashMap<>();
        Objects.requireNonNullElse(body.files(), Map.<String, String>of())
                .forEach((path, content) -> files.put(
                        path,
                        JsonBody.validated("files", () -> Base64.getDecoder().decode(content))));
        try {
            return NamespaceDocument.parse(
                    name,
                    body.document() instanceof ObjectNode document ? document : JsonNodeFactory.instance.objectNode(),
                    files);
        } catch (ConfigException e) {
            throw new BadRequestResponse(e.inOneLine());
        }
    }

    private void perform(Context ctx, String name, NamespaceTypes.NamespaceChange body, NamespaceChange change)
            throws ChangeRefusedException {
        boolean isDryRun = new Parameters(ctx).flag("dry_run");
        Result result = NamespaceOperations.perform(ctx, actions, change, JsonBody.reason(body.reason()), isDryRun);
        String update = result.changes().isEmpty() ? "unchanged" : "updated";
        Viewer viewer = Viewer.of(ctx).refreshed();
        ctx.status(result.isNew() && !isDryRun ? HttpStatus.CREATED : HttpStatus.OK);
        ctx.json(new NamespaceChangeResult(
                name,
                result.isNew() ? "created" : update,
                result.changes(),
                result.resets(),
                warnings(viewer, change.document(), result),
                isDryRun ? null : NamespaceJson.origin(name, viewer.facade()),
                isDryRun ? null : NamespaceJson.configuration(name, viewer, clock.instant())));
    }

    private static List<String> warnings(Viewer viewer, NamespaceDocument document, Result result) {
        boolean choosesWhenEmpty = result.changes().contains(NamespaceKey.BOOTSTRAP_POLICY.name())
                && document.settings()
                        .find(NamespaceKey.BOOTSTRAP_POLICY)
                        .equals(Optional.of(BootstrapPolicy.WHEN_EMPTY.wireName()));
        return choosesWhenEmpty
                ? new NamespaceFacade(viewer.facade())
                        .diskWarnings(document.name().value()).ofWhenEmpty().stream()
                                .toList()
                : List.of();
    }

    private void rotateCa(Context ctx) throws ChangeRefusedException {
        CaRotation request = JsonBody.of(ctx, CaRotation.class);
        Viewer viewer = Viewer.of(ctx);
        String name = viewer.managedNamespace(ctx.pathParam("name")).name();
        if (request.force() && request.immediately()) {
            throw new BadRequestResponse("force and immediately cannot be combined");
        }
        Operation<ManagedNamespace> rotation = request.force()
                ? NamespaceOperations.forceRotation(name)
                : NamespaceOperations.rotateCa(name, request.immediately());
        actions.perform(ctx, rotation, JsonBody.reason(request.reason()));
        ctx.json(new NamespaceConfiguration(
                name,
                NamespaceJson.origin(name, viewer.facade()),
                NamespaceJson.configuration(name, viewer, clock.instant())));
    }

    private void delete(Context ctx) throws ChangeRefusedException {
        NamespaceDeletion request = JsonBody.of(ctx, NamespaceDeletion.class);
        String name = NamespaceOperations.servedOrStoredNamespace(Viewer.of(ctx), ctx.pathParam("name"));
        Operation<Boolean> operation = NamespaceOperations.delete(Viewer.of(ctx), name, request.force());
        actions.requireRole(ctx, operation);
        if (!request.confirm().equals(name)) {
            throw JsonBody.invalid("confirm", "invalid value (expected: the namespace's name, " + name + ")");
        }
        boolean isComplete = actions.perform(ctx, operation, JsonBody.reason(request.reason()));
        ctx.status(isComplete ? HttpStatus.OK : HttpStatus.ACCEPTED).json(new DeletionResult(name, isComplete));
    }

    private static Operation<Done> resetBootstrap(Context ctx, ClusterReset request) {
        return NamespaceOperations.resetBootstrap(
                Viewer.of(ctx).summary(ctx.pathParam("name")).name(), request.epoch(), request.force());
    }

    private static NamespaceFacade namespaces(Context ctx) {
        return new NamespaceFacade(Viewer.of(ctx).facade());
    }
}
