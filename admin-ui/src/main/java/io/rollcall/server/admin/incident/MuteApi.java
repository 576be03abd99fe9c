package io.rollcall.server.admin.incident;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.admin.ClusterTypes;
import io.rollcall.admin.ClusterTypes.NewMute;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.json.ActionRoutes;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.incident.Mute;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;

/** Serves the routes that mute and unmute a cluster. */
public record MuteApi(AuditedActions actions) {
    public void register(RoutesConfig routes) {
        routes.post("/api/v1/namespaces/{name}/mute", this::mute);
        new ActionRoutes(routes, actions)
                .post(
                        "/api/v1/namespaces/{name}/unmute",
                        ctx -> MuteOperations.unmute(Viewer.of(ctx).record(ctx.pathParam("name"))));
    }

    private void mute(Context ctx) throws ChangeRefusedException {
        NewMute request = JsonBody.of(ctx, NewMute.class);
        NamespaceRecord namespace = Viewer.of(ctx).record(ctx.pathParam("name"));
        Operation<Mute> operation = JsonBody.validated(
                "duration", () -> MuteOperations.mute(namespace, Mute.parseDuration(request.duration())));
        ctx.json(json(actions.perform(ctx, operation, JsonBody.reason(request.reason()))));
    }

    public static ClusterTypes.Mute json(Mute mute) {
        return new ClusterTypes.Mute(mute.by(), mute.reason(), mute.until());
    }
}
