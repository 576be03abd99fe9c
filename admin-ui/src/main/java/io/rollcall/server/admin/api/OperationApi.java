package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.rollcall.server.admin.actions.AdmissionOperations;
import io.rollcall.server.admin.actions.MuteOperations;
import io.rollcall.server.admin.actions.RegistryOperations;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.page.Operation;
import io.rollcall.server.admin.page.Operation.Done;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.ChangeRefusedException;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.Mute;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Serves the API routes that clear the leader, reset the bootstrap state, mute clusters, block certificates and dismiss
 * gateways. Below {@code /api/v1}, each route has the same path as the console page that confirms the action. Like that
 * page, it requires the user to give a reason.
 */
public record OperationApi(AuditedActions actions, boolean isClustered) {

    public void register(RoutesConfig routes) {
        post(routes, "/api/v1/namespaces/{name}/reset", OperationApi::resetBootstrap, "epoch", "force");
        post(
                routes,
                "/api/v1/namespaces/{name}/clear-leader",
                (ctx, body) -> RegistryOperations.clearLeader(Viewer.of(ctx).summary(ctx.pathParam("name"))));
        routes.post("/api/v1/namespaces/{name}/mute", this::mute);
        post(
                routes,
                "/api/v1/namespaces/{name}/unmute",
                (ctx, body) -> MuteOperations.unmute(Viewer.of(ctx).record(ctx.pathParam("name"))));
        post(
                routes,
                "/api/v1/certificates/block",
                (ctx, body) -> AdmissionOperations.block(certificate(body)),
                "member",
                "serial");
        post(routes, "/api/v1/certificates/unblock", OperationApi::unblock, "member", "serial");

        if (isClustered) {
            post(
                    routes,
                    "/api/v1/gateways/{id}/dismiss",
                    (ctx, body) -> RegistryOperations.dismissGateway(
                            RegistryOperations.absentGateway(Viewer.of(ctx), ctx.pathParam("id"))));
        }
    }

    /** @param fields the fields of the request's body, apart from the reason */
    private void post(
            RoutesConfig routes,
            String path,
            BiFunction<Context, JsonBody, Operation<Done>> operation,
            String... fields) {
        String[] withReason =
                Stream.concat(Stream.of(fields), Stream.of(JsonBody.REASON)).toArray(String[]::new);
        routes.post(path, ctx -> {
            JsonBody body = JsonBody.of(ctx, withReason);
            actions.perform(ctx, operation.apply(ctx, body), body.reason());
            ctx.status(HttpStatus.NO_CONTENT);
        });
    }

    /**
     * Parses a request to reset a cluster. The request must name the epoch to end. Without it, a repeated request could
     * also reset the new cluster that has formed since the first one.
     */
    private static Operation<Done> resetBootstrap(Context ctx, JsonBody body) {
        return RegistryOperations.resetBootstrap(
                Viewer.of(ctx).summary(ctx.pathParam("name")).name(),
                body.number("epoch", 1, Long.MAX_VALUE).orElseThrow(() -> body.missing("epoch")),
                body.flag("force"));
    }

    private void mute(Context ctx) throws ChangeRefusedException {
        JsonBody body = JsonBody.of(ctx, "duration", JsonBody.REASON);
        NamespaceRecord namespace = Viewer.of(ctx).record(ctx.pathParam("name"));
        Duration duration = body.parsed("duration", Durations::parse).orElseThrow(() -> body.missing("duration"));
        Operation<Mute> operation = body.validated("duration", () -> MuteOperations.mute(namespace, duration));
        ctx.json(NamespaceJson.mute(actions.perform(ctx, operation, body.reason())));
    }

    private static Operation<Done> unblock(Context ctx, JsonBody body) {
        MemberCertificate certificate = certificate(body);
        return AdmissionOperations.unblock(
                AdmissionOperations.existingBlock(Viewer.of(ctx), certificate.member(), certificate.serial()));
    }

    private static MemberCertificate certificate(JsonBody body) {
        try {
            return new MemberCertificate(body.requiredText("member"), body.requiredText("serial"));
        } catch (IllegalArgumentException e) {
            throw new BadRequestResponse(String.valueOf(e.getMessage())); // The message names the field.
        }
    }
}
