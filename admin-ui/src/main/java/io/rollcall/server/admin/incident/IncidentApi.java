package io.rollcall.server.admin.incident;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.view.IncidentReport;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.JsonLists;
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.tenant.incident.Incident;
import java.time.Instant;
import java.util.List;

/** Serves {@code /api/v1/incidents} and each namespace's incidents. */
public final class IncidentApi {
    private static final int MAX_PERIODS = 1_000;

    /** The approximate size in memory of one period, which is an incident or a gap in the recording of incidents. */
    private static final long PERIOD_BYTES = 512;

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/incidents", ctx -> respond(ctx, facade(ctx).ofAll(from(ctx), MAX_PERIODS)));
        routes.get(
                "/api/v1/namespaces/{name}/incidents",
                ctx -> respond(
                        ctx,
                        facade(ctx)
                                .of(ctx.pathParam("name"), from(ctx), MAX_PERIODS)
                                .orElseThrow(() -> Viewer.of(ctx).notServed(ctx.pathParam("name")))));
    }

    private static IncidentFacade facade(Context ctx) {
        return Viewer.of(ctx).facade().incidents();
    }

    private static Instant from(Context ctx) {
        return new Parameters(ctx).instant("from").orElse(Instant.MIN);
    }

    private static void respond(Context ctx, IncidentReport report) {
        JsonObject envelope = new JsonObject()
                .put("recorded_since", report.recordedSince())
                .put("has_older", report.hasOlder())
                .put("incidents", List.of());
        JsonLists.respond(
                ctx,
                envelope,
                report.periods(),
                IncidentApi::json,
                PERIOD_BYTES * report.periods().size());
    }

    private static JsonObject json(IncidentReport.Period period) {
        return new JsonObject()
                .put("namespace", period.namespace())
                .put("health", period.health().label())
                .put("start", period.start())
                .put("end", period.end())
                .put("cause", period.cause())
                .put("summary", period.summary())
                .put("node_id", period.quotation().map(Incident.Quotation::node))
                .put(
                        "message",
                        period.quotation().map(Incident.Quotation::message).orElse(""))
                .put("mute_reason", period.muteReason());
    }
}
