package io.rollcall.server.admin.namespaces;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.page.ApiEquivalent;
import io.rollcall.server.admin.page.Pages;
import io.rollcall.server.admin.page.View;
import io.rollcall.server.admin.viewer.Viewer;

/** Serves {@code /namespaces/{name}/quotas}, which lists a namespace's quotas and their usage. */
public final class QuotasPage {
    private final Pages pages;

    public QuotasPage(Pages pages) {
        this.pages = pages;
    }

    public void register(RoutesConfig routes) {
        routes.get("/namespaces/{name}/quotas", ctx -> {
            String name = ctx.pathParam("name");
            pages.renderLive(ctx, () -> view(Viewer.of(ctx), name));
        });
    }

    private static View view(Viewer viewer, String name) {
        return new View(
                "Quotas of " + name,
                "ns:" + name,
                "/api/v1/namespaces/" + name + "/events",
                viewer.summary(name).revision(),
                new ApiEquivalent("/api/v1/namespaces/" + name + "/quotas"),
                "namespace/quotas.jte",
                new QuotasModel(
                        name,
                        viewer.facade().reports().quotas(name),
                        viewer.access().canChangeQuotas()));
    }
}
