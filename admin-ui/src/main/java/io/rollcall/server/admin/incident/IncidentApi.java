package io.rollcall.server.admin.incident;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.admin.EventTypes.Incident;
import io.rollcall.admin.EventTypes.IncidentList;
import io.rollcall.server.admin.view.IncidentReport;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.json.JsonLists;
import io.rollcall.server.tenant.incident.Incident.Quotation;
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
        return new IncidentFacade(Viewer.of(ctx).facade());
    }

    private static Instant from(Context ctx) {
        return new Parameters(ctx).instant("from").orElse(Instant.MIN);
    }

    private static void respond(Context ctx, IncidentReport report) {
        IncidentList envelope = new IncidentList(report.recordedSince(), report.hasOlder(), List.of());
        JsonLists.respond(
                ctx,
                envelope,
                report.periods(),
                IncidentApi::json,
                PERIOD_BYTES * report.periods().size());
    }

    private static Incident json(IncidentReport.Period period) {
        return new Incident(
                period.namespace().orElse(null),
                period.health().label(),
                period.start(),
                period.end().orElse(null),
                period.cause(),
                period.summary(),
                period.quotation().map(Quotation::node).orElse(null),
                period.quotation().map(Quotation::message).orElse(""),
                period.muteReason().orElse(null));
    }
}
