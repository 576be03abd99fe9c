package io.rollcall.server.api.enroll;

import com.google.common.collect.ImmutableMap;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.rollcall.admin.ApiError;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.https.Problem;
import io.rollcall.server.access.https.SecurityHeaders;
import io.rollcall.server.tenant.enroll.Enroller;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException;
import io.rollcall.server.tenant.enroll.EnrollmentRefusedException.Reason;
import io.rollcall.server.tenant.enroll.IssuedCredentials;
import io.rollcall.server.tenant.enroll.PublicEndpoint;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the two routes that are specified in {@code docs/reference/protocol.md#enrollment}. */
record EnrollmentRoutes(Enroller enroller, PublicEndpoint endpoint) {
    private static final Logger log = LoggerFactory.getLogger(EnrollmentRoutes.class);

    void register(RoutesConfig routes) {
        SecurityHeaders.register(routes);
        routes.get("/v1/ca", ctx -> ctx.contentType("application/x-pem-file").result(endpoint.gatewayCa()));
        routes.post("/v1/enroll", this::enroll);
        routes.exception(EnrollmentRefusedException.class, EnrollmentRoutes::refuse);
        routes.exception(
                HttpResponseException.class,
                (e, ctx) -> Problem.json(
                        ctx,
                        HttpStatus.forStatus(e.getStatus()),
                        "this is the enrollment port of a Rollcall gateway, which serves only GET /v1/ca and POST /v1/enroll"));
        routes.exception(Exception.class, (e, ctx) -> {
            log.error("An enrollment request failed with an internal error", e);
            Problem.json(ctx, HttpStatus.INTERNAL_SERVER_ERROR, "internal error; see the gateway's log for details");
        });
    }

    private void enroll(Context ctx) throws EnrollmentRefusedException {
        String address = HostPort.text(
                ctx.req().getRemoteAddr().replaceAll("[\\[\\]]", ""), ctx.req().getRemotePort());
        IssuedCredentials issued = enroller.handle(new String(ctx.bodyAsBytes(), StandardCharsets.UTF_8), address);
        Map<String, Object> reply = new LinkedHashMap<>(ImmutableMap.of(
                "identity", issued.identity().toString(),
                "certificate", issued.signed().certificate(),
                "token", issued.signed().token(),
                "bundle", issued.bundle(),
                "gateway_ca", endpoint.gatewayCa(),
                "targets", text(endpoint.targets()),
                "enroll_addresses", text(endpoint.enrollAddresses()),
                "version", issued.version(),
                "renew_after", issued.renewAfter().toSeconds()));
        issued.revocations().ifPresent(list -> reply.put("revocations", list.text()));
        ctx.json(reply);
    }

    private static List<String> text(List<HostPort> addresses) {
        return addresses.stream().map(HostPort::toString).toList();
    }

    private static void refuse(EnrollmentRefusedException refusal, Context ctx) {
        if (refusal.reason() == Reason.TOO_MANY_REQUESTS) {
            ctx.header(Header.RETRY_AFTER, "1");
        }
        ctx.status(refusal.reason().status())
                .json(new ApiError(refusal.reason().code(), String.valueOf(refusal.getMessage())));
    }
}
