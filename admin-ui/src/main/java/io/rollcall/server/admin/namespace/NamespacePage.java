package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.event.EventFacade;
import io.rollcall.server.admin.incident.IncidentFacade;
import io.rollcall.server.admin.node.NodeFacade;
import io.rollcall.server.admin.node.NodeOrder;
import io.rollcall.server.admin.node.NodeSelection;
import io.rollcall.server.admin.node.NodeTableQuery;
import io.rollcall.server.admin.run.RunFacade;
import io.rollcall.server.admin.run.RunTable;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.NamespaceTabs;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import io.rollcall.server.admin.web.chart.ChartFacade;
import io.rollcall.server.admin.web.chart.FleetMap;
import io.rollcall.server.tenant.run.Run;
import java.time.Clock;
import java.time.Instant;
import java.util.List;

/**
 * Serves {@code /namespaces/{name}}, which shows a namespace's leader, node counts, issues, cluster diagram, latest
 * changes, quotas, timeline, runs, incidents and filtered node list.
 */
public record NamespacePage(Pages pages, Clock clock) {
    private static final int MAX_CHANGES = 5;

    /**
     * The maximum number of periods that the page requests for its incidents. A period is either an
     * incident or a time in which nothing was recorded. The maximum is high enough to include all periods that are
     * stored for one namespace.
     */
    private static final int MAX_PERIODS = 100;

    public void register(RoutesConfig routes) {
        routes.get("/namespaces/{name}", ctx -> {
            String name = ctx.pathParam("name");
            NodeTableQuery query = NodeTableQuery.of(new Parameters(ctx), NodeOrder.STATE);
            List<String> columns = MetadataColumns.requested(ctx);
            pages.renderLive(ctx, () -> view(Viewer.of(ctx), name, query, columns));
        });
    }

    private View view(Viewer viewer, String name, NodeTableQuery query, List<String> columns) {
        AdminFacade facade = viewer.facade();
        NamespaceDetail detail = viewer.namespace(name);
        ChartFacade charts = new ChartFacade(facade);
        GatewayView gateway = facade.gateway();
        Instant now = clock.instant();
        List<Run> runs = new RunFacade(facade).of(name);
        NamespaceModel model = new NamespaceModel(
                detail,
                NodeTable.of(
                        NodeSelection.of(new NodeFacade(facade).rows(detail), query),
                        columns,
                        gateway.startedAt(),
                        now),
                new NamespaceFacade(facade).quotas(name),
                new EventFacade(facade)
                        .folded(EventQuery.newest(MAX_CHANGES, EventFilter.ALL.ofActivity())
                                .inNamespace(name)
                                .as(EventView.HISTORY)),
                FleetMap.of(
                        RingDiagram.fits(detail.summary().cluster()) ? List.of() : List.of(detail.summary()), charts),
                new IncidentFacade(facade).of(name, Instant.MIN, MAX_PERIODS).orElseThrow(() -> viewer.notServed(name)),
                RunTable.of(detail.summary(), runs, now),
                facade.managed(name).isPresent(),
                new NamespaceFacade(facade).idleStatus(name, detail.summary().cluster(), now),
                viewer.access(),
                gateway,
                now);
        return NamespaceTabs.view(
                viewer,
                detail.summary(),
                "Nodes",
                model.api(),
                new Part("namespace-state", "namespace/state.jte", model),
                new Part("namespace-nodes", "namespace/nodes.jte", model),
                new Part(
                        "namespace-timeline",
                        "namespace/timeline.jte",
                        Timeline.of(detail.summary(), charts, runs, model.incidents(), now)),
                new Part("namespace-picture", "namespace/picture.jte", model),
                // The node grid's data is a separate part of the page, so that a refresh can update the data
                // without replacing the canvas element on which the grid is drawn.
                new Part("namespace-cells", "fleet/cells.jte", model.map()),
                new Part("namespace-history", "namespace/history.jte", model),
                new Part("namespace-side", "namespace/side.jte", model),
                new Part("namespace-xds", "namespace/xds.jte", new NamespaceFacade(facade).xds(name)));
    }
}
