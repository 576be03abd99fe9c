package io.rollcall.server.admin.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.actions.EnrollmentOperations;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.viewer.Delegation;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.NamespaceDefinition;
import io.rollcall.server.base.config.NamespaceDefinition.Managed;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Result;
import io.rollcall.server.tenant.namespace.NamespaceEditor.Step;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.IssuanceRules;
import io.rollcall.server.tenant.state.KubernetesRule;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Serves the route that {@code rollcall namespace apply} calls. It creates or updates a namespace, which may be managed
 * or use an external CA.
 */
public record ApplyApi(AuditedActions actions) {

    private static final int LARGE_BODY_BYTES = 256 << 10;

    /**
     * Ensures that only one request with a large body is processed at a time. A namespace definition can contain a
     * large certificate revocation list. Applying it briefly needs many times the request's size in memory, and the
     * console's memory budget does not account for that.
     */
    private static final Lock LARGE_BODIES = new ReentrantLock(true);

    record Reply(String name, String result, List<String> changes) {}

    public void register(RoutesConfig routes) {
        routes.put("/api/v1/namespaces/{name}", ctx -> {
            try {
                Result result = applyInTurn(ctx, ctx.pathParam("name"));
                String update = result.changes().isEmpty() ? "unchanged" : "updated";
                ctx.json(new Reply(ctx.pathParam("name"), result.isNew() ? "created" : update, result.changes()));
            } catch (ConfigException e) {
                throw new BadRequestResponse(String.valueOf(e.getMessage()).replace("\n", "; "));
            } catch (IOException e) {
                throw new ServiceUnavailableResponse(
                        "Nothing was changed: the store cannot be read: " + e.getMessage());
            }
        });
    }

    private Result applyInTurn(Context ctx, String name) throws IOException, ChangeRefusedException {
        if (!Viewer.of(ctx).access().canCreateNamespaces()) {
            actions.requireGatewayAdministrator(ctx, "apply namespaces");
        }
        if (ctx.bodyAsBytes().length < LARGE_BODY_BYTES) {
            return apply(ctx, name);
        }
        LARGE_BODIES.lock();
        try {
            return apply(ctx, name);
        } finally {
            LARGE_BODIES.unlock();
        }
    }

    private Result apply(Context ctx, String name) throws IOException, ChangeRefusedException {
        // Reject unknown parameters. If a misspelled dry_run were ignored, the request would really change the
        // namespace.
        ctx.queryParamMap().forEach((key, values) -> {
            if (!key.matches("dry_run|trust_only") || !String.join(",", values).matches("true|false")) {
                throw new BadRequestResponse(
                        key + ": invalid parameter (expected: dry_run or trust_only, as true or false)");
            }
        });
        boolean isDryRun = "true".equals(ctx.queryParam("dry_run"));
        boolean trustOnly = "true".equals(ctx.queryParam("trust_only"));
        NamespaceDefinition definition = definition(name, JsonBody.of(ctx, "definition", "files"));
        EnrollmentFacade namespaces = Viewer.of(ctx).facade().enrollment();
        actions.requireRole(ctx, operation(namespaces, definition, trustOnly, name));
        if (trustOnly && !namespaces.exists(name)) {
            throw Viewer.noSuchNamespace();
        }
        // First find out what would change, so that a request that changes nothing leaves no audit record.
        Result planned = namespaces.applyNamespace(
                Viewer.actor(ctx), definition, trustOnly, isDryRun ? Step.VALIDATE : Step.COMPARE);
        if (isDryRun || planned.changes().isEmpty()) {
            return planned;
        }
        String details = name + ": " + String.join(", ", planned.changes());
        if (definition instanceof Managed managed && planned.changes().contains(Managed.KUBERNETES)) {
            KubernetesRule rule = IssuanceRules.DEFAULT.with(managed).kubernetes();
            details += " (" + (rule == null ? "no Kubernetes rule" : EnrollmentOperations.describe(rule)) + ")";
        }
        return actions.perform(ctx, operation(namespaces, definition, trustOnly, details), "");
    }

    private static Operation<Result> operation(
            EnrollmentFacade namespaces, NamespaceDefinition definition, boolean trustOnly, String details) {
        String name = definition.name().value();
        return new Operation<>(
                new UserAction("apply-namespace", name, details),
                Role.ADMINISTRATOR,
                NamespaceName.GATEWAY,
                namespaces.delegation(name, Delegation.fields(definition)),
                (gateway, actor, reason) ->
                        gateway.enrollment().applyNamespace(actor, definition, trustOnly, Step.STORE));
    }

    private static NamespaceDefinition definition(String name, JsonBody body) {
        JsonNode section = body.requiredTree("definition");
        Map<String, byte[]> files = new HashMap<>();
        for (Map.Entry<String, JsonNode> file : body.requiredTree("files").properties()) {
            String content = file.getValue().asText();
            files.put(file.getKey(), body.validated("files", () -> Base64.getDecoder()
                    .decode(content)));
        }
        return NamespaceDefinition.parse(name, section, files);
    }
}
