package io.rollcall.server.admin.security;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.page.ApiEquivalent;
import io.rollcall.server.admin.page.Pages;
import io.rollcall.server.admin.page.View;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import java.time.Clock;
import java.util.List;

/**
 * Serves {@code /security}, which shows certificate expiry, blocked certificates, refused callers and file reloads.
 */
public record SecurityPage(Pages pages, Clock clock) {
    private static final int MAX_RELOADS = 10;
    private static final int MAX_REFUSALS = 1_000;

    public void register(RoutesConfig routes) {
        routes.get("/security", ctx -> pages.renderLive(ctx, () -> view(Viewer.of(ctx))));
    }

    private View view(Viewer viewer) {
        AdminFacade facade = viewer.facade();
        SecurityModel model = SecurityModel.of(
                facade.reports().credentials(),
                facade.admission().blocks(),
                viewer.access(),
                latest(facade, EventKind.CONFIGURATION, MAX_RELOADS),
                facade.reports().refusals(),
                latest(facade, EventKind.REFUSAL, MAX_REFUSALS),
                clock.instant());
        return new View(
                "Security",
                "security",
                "/api/v1/events",
                View.revision(facade.namespaces()),
                new ApiEquivalent("/api/v1/security"),
                "security.jte",
                model);
    }

    private static List<GatewayEvent> latest(AdminFacade facade, EventKind kind, int limit) {
        return facade.reports().events(EventQuery.newest(limit).ofKind(kind)).events();
    }
}
