package io.rollcall.server.admin.overview;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.gateway.GatewayFacade;
import io.rollcall.server.admin.incident.IncidentFacade;
import io.rollcall.server.admin.view.BackupView;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import io.rollcall.server.admin.web.chart.ChartFacade;
import io.rollcall.server.admin.web.chart.FleetMap;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Serves {@code /}, which shows totals, issues, past incidents, the fleet map (a grid with one cell per node) and the
 * leaders of the last hour.
 */
public record OverviewPage(Pages pages, Clock clock) {

    private static final int MAX_SMALL_CLUSTER = 64;

    /** The map has room for a limited number of clusters. It prefers those with issues, and then the large ones. */
    private static final Comparator<NamespaceSummary> MAP_ORDER = Comparator.comparing(
                    (NamespaceSummary namespace) -> namespace.worstSeverity().isEmpty())
            .thenComparing(NamespaceSummary::health)
            .thenComparing(namespace -> namespace.nodes() <= MAX_SMALL_CLUSTER)
            .thenComparing(NamespaceSummary::name);

    public void register(RoutesConfig routes) {
        routes.get("/", ctx -> pages.renderLive(ctx, () -> view(Viewer.of(ctx))));
    }

    private View view(Viewer viewer) {
        AdminFacade facade = viewer.facade();
        Instant now = clock.instant();
        GatewayView gateway = facade.gateway();
        List<NamespaceSummary> namespaces = facade.summaries();
        ChartFacade charts = new ChartFacade(facade);
        boolean isEmpty = namespaces.stream().allMatch(namespace -> namespace.nodes() == 0);
        Optional<BackupView> backup = new GatewayFacade(facade).backup();
        GatewayFigures figures = new GatewayFigures(gateway, charts.gatewayHistory(), backup);
        RecentIncidents incidents = RecentIncidents.of(new IncidentFacade(facade), now);
        Totals totals = new Totals(namespaces, incidents.counts(), figures);
        ApiEquivalent api = new ApiEquivalent("/api/v1/namespaces");
        return View.ofAll(
                namespaces,
                "Overview",
                "overview",
                api,
                new Part("overview-totals", "overview/totals.jte", totals),
                new Part("overview-attention", "overview/attention.jte", Alerts.of(facade, gateway, namespaces, now)),
                new Part(
                        "overview-next",
                        "overview/next.jte",
                        GettingStarted.of(viewer, namespaces, gateway.address(), backup)),
                new Part("overview-incidents", "overview/incidents.jte", incidents),
                // The node grid is split into two parts. "overview-map" is the container, which a refresh never
                // replaces. "overview-cells" holds the data, which a refresh does replace, and which fleet.js then
                // draws into the container.
                new Part("overview-map", "overview/map.jte", !isEmpty),
                new Part("overview-cells", "fleet/cells.jte", FleetMap.of(inMapOrder(namespaces), charts)),
                new Part("overview-leaders", "overview/leaders.jte", LeaderTimeline.of(namespaces, charts, now)),
                new Part("overview-foot", "overview/foot.jte", figures));
    }

    private static List<NamespaceSummary> inMapOrder(List<NamespaceSummary> namespaces) {
        return namespaces.stream().sorted(MAP_ORDER).toList();
    }
}
