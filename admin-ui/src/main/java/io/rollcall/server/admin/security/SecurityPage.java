package io.rollcall.server.admin.security;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleReports.EventKind;
import io.rollcall.server.admin.ConsoleReports.GatewayEvent;
import io.rollcall.server.admin.page.ApiEquivalent;
import io.rollcall.server.admin.page.Pages;
import io.rollcall.server.admin.page.View;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.viewer.Viewer;
import java.time.Clock;
import java.util.List;

/**
 * Serves {@code /security}, which shows certificate expiry, blocked certificates, refused callers and file reloads.
 */
public final class SecurityPage {
    private static final int MAX_RELOADS = 10;
    private static final int MAX_REFUSALS = 1_000;

    private final Pages pages;
    private final Clock clock;

    public SecurityPage(Pages pages, Clock clock) {
        this.pages = pages;
        this.clock = clock;
    }

    public void register(RoutesConfig routes) {
        routes.get("/security", ctx -> pages.renderLive(ctx, () -> view(Viewer.of(ctx))));
    }

    private View view(Viewer viewer) {
        ConsoleBackend backend = viewer.backend();
        SecurityModel model = SecurityModel.of(
                backend.reports().credentials(),
                backend.admission().blocks(),
                viewer.access(),
                latest(backend, EventKind.CONFIGURATION, MAX_RELOADS),
                backend.reports().refusals(),
                latest(backend, EventKind.REFUSAL, MAX_REFUSALS),
                clock.instant());
        return new View(
                "Security",
                "security",
                "/api/v1/events",
                View.revision(backend.namespaces()),
                new ApiEquivalent("/api/v1/security"),
                "security.jte",
                model);
    }

    private static List<GatewayEvent> latest(ConsoleBackend backend, EventKind kind, int limit) {
        return backend.reports().events(EventQuery.newest(limit).ofKind(kind)).events();
    }
}
