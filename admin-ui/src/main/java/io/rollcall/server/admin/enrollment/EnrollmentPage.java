package io.rollcall.server.admin.enrollment;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.page.ApiEquivalent;
import io.rollcall.server.admin.page.Pages;
import io.rollcall.server.admin.page.Parameters;
import io.rollcall.server.admin.page.Part;
import io.rollcall.server.admin.page.View;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.ManagedNamespace;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/** Serves {@code /namespaces/{name}/enrollment}, which exists only for a managed namespace. */
public final class EnrollmentPage {
    private final Pages pages;
    private final boolean isClustered;
    private final Clock clock;

    public EnrollmentPage(Pages pages, boolean isClustered, Clock clock) {
        this.pages = pages;
        this.isClustered = isClustered;
        this.clock = clock;
    }

    public void register(RoutesConfig routes) {
        routes.get("/namespaces/{name}/enrollment", ctx -> {
            String name = ctx.pathParam("name");
            EnrollmentQuery query = EnrollmentQuery.of(new Parameters(ctx));
            pages.renderLive(ctx, () -> view(Viewer.of(ctx), name, query));
        });
    }

    private View view(Viewer viewer, String name, EnrollmentQuery query) {
        ManagedNamespace namespace = viewer.managedNamespace(name);
        EnrollmentFacade enrollment = viewer.facade().enrollment();
        GatewayView gateway = viewer.facade().gateway();
        Instant now = clock.instant();
        Predicate<EnrolledIdentity> outdated = enrollment.outdated(name, now);
        List<IdentityRow> rows = enrollment.identities(name).stream()
                .map(identity -> IdentityRow.of(identity, outdated, gateway, isClustered, now))
                .toList();
        EnrollmentModel model = new EnrollmentModel(
                namespace,
                enrollment.kubernetesJoinToken(name),
                enrollment.joinTokens(name),
                IdentitySelection.of(rows, query),
                viewer.access(),
                now);
        return new View(
                "Enrollment of " + name,
                "ns:" + name,
                "/api/v1/namespaces/" + name + "/events",
                viewer.facade().summary(name).map(NamespaceSummary::revision).orElse(0L),
                new ApiEquivalent("/api/v1/namespaces/" + name + "/identities", "rollcall node list " + name),
                List.of(
                        new Part("enrollment-namespace", "enrollment/namespace.jte", model),
                        new Part("enrollment-tokens", "enrollment/tokens.jte", model),
                        new Part("enrollment-identities", "enrollment/identities.jte", model)));
    }
}
