package io.rollcall.server.admin.node;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.event.EventFacade;
import io.rollcall.server.admin.security.SecurityFacade;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Pages;
import io.rollcall.server.admin.web.Part;
import io.rollcall.server.admin.web.View;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * Serves {@code /namespaces/{name}/nodes/{id}}, which shows a node's details. The page also exists for a failed node,
 * and for a node whose registration was refused.
 */
public record NodePage(Pages pages, boolean isClustered, Clock clock) {
    private static final int MAX_EVENTS = 12;

    public void register(RoutesConfig routes) {
        routes.get("/namespaces/{name}/nodes/{id}", ctx -> {
            String namespace = ctx.pathParam("name");
            int id = id(ctx);
            pages.renderLive(ctx, () -> view(Viewer.of(ctx), namespace, id));
        });
    }

    /** Returns the node id from the request path. */
    public static int id(Context ctx) {
        String id = ctx.pathParam("id");
        if (!id.matches("[0-9]{1,10}") || Long.parseLong(id) > Integer.MAX_VALUE) {
            throw noSuchNode();
        }
        return Integer.parseInt(id);
    }

    public static NotFoundResponse noSuchNode() {
        return new NotFoundResponse("Node not found in this namespace.");
    }

    private View view(Viewer viewer, String namespace, int id) {
        AdminFacade facade = viewer.facade();
        EventFilter ofNode = EventFilter.ALL.inNamespace(namespace).aboutNode(id);
        EventQuery nodeEvents = EventQuery.newest(MAX_EVENTS, ofNode).as(EventView.HISTORY);
        FoldedEvents events = new EventFacade(facade).foldedWithEpochs(nodeEvents.with(ofNode.ofActivity()));
        Optional<NodeReport> report = new NodeFacade(facade).report(namespace, id);
        Optional<ManagedNamespace> managed = facade.managed(namespace);
        Optional<NodeRow> row = new NodeFacade(facade).row(namespace, IdentityName.node(id));
        if (row.isEmpty() && events.rows().isEmpty()) {
            // The only events of a node that has never been admitted are its refusals.
            events = new EventFacade(facade).foldedWithEpochs(nodeEvents);
            if (events.rows().isEmpty()) {
                throw noSuchNode();
            }
        }
        Diagnosis diagnosis = new NodeFacade(facade).diagnosis(namespace, id);
        // The page says each thing once. An issue reports missing heartbeats, and the problem explains a refusal.
        Optional<Problem> problem = diagnosis.problem().filter(_ -> diagnosis.stage() != Diagnosis.Stage.HEARTBEAT);
        NodeModel model = new NodeModel(
                namespace,
                viewer.summary(namespace),
                id,
                report,
                managed.isPresent(),
                row,
                problem,
                new NodeFacade(facade)
                        .issues(namespace, id).stream()
                                .filter(issue ->
                                        problem.isEmpty() || !issue.cause().equals("refused"))
                                .toList(),
                isClustered,
                events,
                new SecurityFacade(facade)
                        .blocks().stream()
                                .filter(block -> block.certificate().member().equals(NodeModel.member(namespace, id)))
                                .toList(),
                viewer.access(),
                facade.gateway(),
                clock.instant());
        return new View(
                "Node " + id + " of " + namespace,
                "ns:" + namespace,
                "/api/v1/namespaces/" + namespace + "/events",
                report.map(NodeReport::namespaceRevision).orElse(0L),
                model.api(),
                List.of(new Part("page", "node.jte", model)));
    }
}
