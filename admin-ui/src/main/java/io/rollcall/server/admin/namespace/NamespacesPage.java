package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import io.rollcall.server.base.identity.NamespaceName;
import java.util.List;

/** Serves {@code /namespaces}, the namespace list, filtered, sorted and paginated by query parameters. */
public record NamespacesPage(Pages pages) {

    public void register(RoutesConfig routes) {
        routes.get("/namespaces", ctx -> {
            NamespaceQuery query = NamespaceQuery.of(new Parameters(ctx), NamespaceOrder.SEVERITY);
            pages.renderLive(ctx, () -> view(Viewer.of(ctx), query));
        });
    }

    private static View view(Viewer viewer, NamespaceQuery query) {
        AdminFacade facade = viewer.facade();
        boolean mayManage = viewer.access().allows(Role.ADMINISTRATOR, NamespaceName.GATEWAY);
        UnservedModel unserved = new UnservedModel(new NamespaceFacade(facade).unserved(), mayManage);
        List<NamespaceSummary> all = facade.summaries();
        NamespacesModel model = NamespacesModel.of("/namespaces", query, all, facade);
        ApiEquivalent api =
                new ApiEquivalent("/api/v1/namespaces" + query.onPage(1).queryString());
        return View.ofAll(
                all,
                "Namespaces",
                "namespaces",
                api,
                // The filter form is separate from the list and the form's HTML never changes, so a refresh
                // does not replace the form or discard what the user has typed.
                new Part(
                        "namespaces-filter",
                        "namespaces/filter.jte",
                        new NamespacesHeading(query, viewer.access().canCreateNamespaces())),
                new Part("namespaces-list", "namespaces/list.jte", model),
                new Part("namespaces-unserved", "namespaces/unserved.jte", unserved));
    }
}
