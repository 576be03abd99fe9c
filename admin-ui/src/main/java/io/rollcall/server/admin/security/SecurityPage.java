package io.rollcall.server.admin.security;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import java.time.Clock;

/**
 * Serves {@code /security}, which shows certificate expiry, blocked certificates, refused callers, file reloads and
 * backups.
 */
public record SecurityPage(Pages pages, Clock clock) {

    public void register(RoutesConfig routes) {
        routes.get("/security", ctx -> pages.renderLive(ctx, () -> view(Viewer.of(ctx))));
    }

    private View view(Viewer viewer) {
        AdminFacade facade = viewer.facade();
        var namespaces = facade.summaries();
        SecurityModel model = SecurityModel.of(viewer, clock.instant());
        ApiEquivalent api = new ApiEquivalent("/api/v1/security");
        return View.ofAll(namespaces, "Security", "security", api, new Part("page", "security.jte", model));
    }
}
