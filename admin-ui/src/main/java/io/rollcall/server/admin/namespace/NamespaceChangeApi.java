package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Done;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.ActionRoutes;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.NamespaceDocument;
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
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Serves the routes that create, update and delete namespaces, rotate their CAs and reset their clusters. POST, PUT and
 * PATCH take the same {@link NamespaceDocument}, and differ only in their {@link Mode}.
 */
public record NamespaceChangeApi(AuditedActions actions, Clock clock) {
    private static final String DOCUMENT = "document";
    private static final String FILES = "files";
    private static final int LARGE_BODY_BYTES = 256 << 10;

    /**
     * Ensures that only one request with a large body is processed at a time. A document can come with a large
     * certificate revocation list. Applying it briefly needs many times the request's size in memory, and the console's
     * memory budget does not account for that.
     */
    private static final Lock LARGE_BODIES = new ReentrantLock(true);

    record Deletion(String namespace, boolean complete) {}

    public void register(RoutesConfig routes) {
        routes.post("/api/v1/namespaces", this::create);
        routes.put("/api/v1/namespaces/{name}", this::applyInTurn);
        routes.patch("/api/v1/namespaces/{name}", this::update);
        routes.delete("/api/v1/namespaces/{name}", this::delete);
        routes.post("/api/v1/namespaces/{name}/rotate-ca", this::rotateCa);
        ActionRoutes recovery = new ActionRoutes(routes, actions);
        recovery.post("/api/v1/namespaces/{name}/reset", NamespaceChangeApi::resetBootstrap, "epoch", "force");
        recovery.post(
                "/api/v1/namespaces/{name}/clear-leader",
                (ctx, body) -> NamespaceOperations.clearLeader(Viewer.of(ctx).summary(ctx.pathParam("name"))));
    }

    private void create(Context ctx) throws ChangeRefusedException {
        requireOnlyFlags(ctx, "dry_run");
        JsonBody body = JsonBody.of(ctx, "name", DOCUMENT, FILES, JsonBody.REASON);
        String name = body.parsed("name", RoleBindings::requireValidName).orElseThrow(() -> body.missing("name"));
        perform(ctx, name, body, namespaces(ctx).change(document(name, body), Mode.CREATE));
    }

    private void update(Context ctx) throws ChangeRefusedException {
        requireOnlyFlags(ctx, "dry_run");
        JsonBody body = JsonBody.of(ctx, DOCUMENT, FILES, JsonBody.REASON);
        NamespaceRecord seen = Viewer.of(ctx).record(ctx.pathParam("name"));
        perform(ctx, seen.name(), body, namespaces(ctx).update(seen, document(seen.name(), body)));
    }

    private void applyInTurn(Context ctx) throws ChangeRefusedException {
        if (!Viewer.of(ctx).access().canCreateNamespaces()) {
            actions.requireGatewayAdministrator(ctx, "apply namespaces");
        }
        if (ctx.bodyAsBytes().length < LARGE_BODY_BYTES) {
            apply(ctx);
            return;
        }
        LARGE_BODIES.lock();
        try {
            apply(ctx);
        } finally {
            LARGE_BODIES.unlock();
        }
    }

    private void apply(Context ctx) throws ChangeRefusedException {
        requireOnlyFlags(ctx, "dry_run", "trust_only");
        String name = ctx.pathParam("name");
        JsonBody body = JsonBody.of(ctx, DOCUMENT, FILES, JsonBody.REASON);
        Mode mode = new Parameters(ctx).flag("trust_only") ? Mode.WATCH : Mode.APPLY;
        perform(ctx, name, body, namespaces(ctx).change(document(name, body), mode));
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

    private static NamespaceDocument document(String name, JsonBody body) {
        Map<String, byte[]> files = new HashMap<>();
        body.tree(FILES)
                .forEachEntry((path, content) -> files.put(
                        path, body.validated(FILES, () -> Base64.getDecoder().decode(content.asText()))));
        try {
            return NamespaceDocument.parse(name, body.tree(DOCUMENT), files);
        } catch (ConfigException e) {
            throw new BadRequestResponse(e.inOneLine());
        }
    }

    private void perform(Context ctx, String name, JsonBody body, NamespaceChange change)
            throws ChangeRefusedException {
        boolean isDryRun = new Parameters(ctx).flag("dry_run");
        Result result = NamespaceOperations.perform(ctx, actions, change, body.optionalReason(), isDryRun);
        String update = result.changes().isEmpty() ? "unchanged" : "updated";
        JsonObject reply = new JsonObject()
                .put("name", name)
                .put("result", result.isNew() ? "created" : update)
                .put("changes", result.changes());
        ctx.status(result.isNew() && !isDryRun ? HttpStatus.CREATED : HttpStatus.OK);
        ctx.json(
                isDryRun
                        ? reply
                        : NamespaceJson.withConfiguration(
                                reply, name, Viewer.of(ctx).refreshed(), clock.instant()));
    }

    private void rotateCa(Context ctx) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(ctx, "immediately", "force", JsonBody.REASON);
        String name = Viewer.of(ctx).managedNamespace(ctx.pathParam("name")).name();
        if (body.flag("force") && body.flag("immediately")) {
            throw new BadRequestResponse("force and immediately cannot be combined");
        }
        Operation<ManagedNamespace> rotation = body.flag("force")
                ? NamespaceOperations.forceRotation(name)
                : NamespaceOperations.rotateCa(name, body.flag("immediately"));
        actions.perform(ctx, rotation, body.optionalReason());
        ctx.json(NamespaceJson.withConfiguration(new JsonObject(), name, Viewer.of(ctx), clock.instant()));
    }

    private void delete(Context ctx) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(ctx, "confirm", "force", JsonBody.REASON);
        String name = NamespaceOperations.servedOrStoredNamespace(Viewer.of(ctx), ctx.pathParam("name"));
        Operation<Boolean> operation = NamespaceOperations.delete(Viewer.of(ctx), name, body.flag("force"));
        actions.requireRole(ctx, operation);
        if (!body.requiredText("confirm").equals(name)) {
            throw body.invalid("confirm", "invalid value (expected: the namespace's name, " + name + ")");
        }
        boolean isComplete = actions.perform(ctx, operation, body.optionalReason());
        ctx.status(isComplete ? HttpStatus.OK : HttpStatus.ACCEPTED).json(new Deletion(name, isComplete));
    }

    /**
     * Parses a request to reset a cluster. The request must name the epoch to end. Without it, a repeated request could
     * also reset the new cluster that has formed since the first one.
     */
    private static Operation<Done> resetBootstrap(Context ctx, JsonBody body) {
        return NamespaceOperations.resetBootstrap(
                Viewer.of(ctx).summary(ctx.pathParam("name")).name(),
                body.number("epoch", 1, Long.MAX_VALUE).orElseThrow(() -> body.missing("epoch")),
                body.flag("force"));
    }

    private static NamespaceFacade namespaces(Context ctx) {
        return Viewer.of(ctx).facade().namespaces();
    }
}
