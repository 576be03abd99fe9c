package io.rollcall.server.admin.incident;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.json.ActionRoutes;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.incident.Mute;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import java.time.Duration;

/** Serves the routes that mute and unmute a cluster. */
public record MuteApi(AuditedActions actions) {
    public void register(RoutesConfig routes) {
        routes.post("/api/v1/namespaces/{name}/mute", this::mute);
        new ActionRoutes(routes, actions)
                .post(
                        "/api/v1/namespaces/{name}/unmute",
                        (ctx, body) -> MuteOperations.unmute(Viewer.of(ctx).record(ctx.pathParam("name"))));
    }

    private void mute(Context ctx) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(ctx, "duration", JsonBody.REASON);
        NamespaceRecord namespace = Viewer.of(ctx).record(ctx.pathParam("name"));
        Duration duration = body.parsed("duration", Mute::parseDuration).orElseThrow(() -> body.missing("duration"));
        Operation<Mute> operation = body.validated("duration", () -> MuteOperations.mute(namespace, duration));
        ctx.json(json(actions.perform(ctx, operation, body.reason())));
    }

    public static JsonObject json(Mute mute) {
        return new JsonObject()
                .put("by", mute.by())
                .put("reason", mute.reason())
                .put("until", mute.until());
    }
}
