package io.rollcall.server.admin.namespace;

import com.google.common.collect.Lists;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.admin.NamespaceTypes.Namespace;
import io.rollcall.admin.NamespaceTypes.NamespaceList;
import io.rollcall.admin.NamespaceTypes.Quota;
import io.rollcall.admin.NamespaceTypes.QuotaList;
import io.rollcall.admin.NamespaceTypes.UnservedNamespace;
import io.rollcall.admin.NodeTypes.NodeList;
import io.rollcall.admin.NodeTypes.TargetGroup;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.https.StreamedBody;
import io.rollcall.server.admin.node.Machines;
import io.rollcall.server.admin.node.NodeCsv;
import io.rollcall.server.admin.node.NodeFacade;
import io.rollcall.server.admin.node.NodeJson;
import io.rollcall.server.admin.node.NodeOrder;
import io.rollcall.server.admin.node.NodeSelection;
import io.rollcall.server.admin.node.NodeTableQuery;
import io.rollcall.server.admin.node.TargetLabels;
import io.rollcall.server.admin.node.TargetQuery;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.admin.web.chart.ChartFacade;
import io.rollcall.server.admin.web.json.JsonLists;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/**
 * Serves {@code /api/v1/namespaces} and each namespace's details, nodes and history. Lists
 * accept the same filter and sort parameters as the corresponding pages. Only node lists are paginated, and only if the
 * request has a {@code page} parameter.
 */
public record NamespaceApi(Clock clock) {
    // The approximate sizes of an identity, a node and a string in memory, without their text.
    private static final long IDENTITY_BYTES = 700;
    private static final int NODE_BYTES = 200;
    private static final int STRING_BYTES = 32;

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces", NamespaceApi::list);
        routes.get("/api/v1/namespaces/{name}", this::show);
        routes.get("/api/v1/namespaces/{name}/status", ctx -> {
            Viewer viewer = Viewer.of(ctx);
            ctx.json(NamespaceJson.status(viewer.summary(ctx.pathParam("name")), viewer.facade()));
        });
        routes.get("/api/v1/namespaces/{name}/quotas", NamespaceApi::quotas);
        routes.get("/api/v1/namespaces/{name}/history", ctx -> {
            ChartFacade charts = new ChartFacade(Viewer.of(ctx).facade());
            ctx.json(charts.history(ctx.pathParam("name"))
                    .map(history -> NamespaceJson.history(
                            history, charts.gatewayHistory().interval()))
                    .orElseThrow(() -> new NotFoundResponse("No history found for this namespace.")));
        });
        routes.get("/api/v1/namespaces/{name}/nodes", ctx -> {
            NamespaceDetail detail = requestedNamespace(ctx);
            NodeSelection selection = selectNodes(ctx, detail);
            NodeList envelope = new NodeList(
                    detail.summary().name(),
                    detail.summary().revision(),
                    selection.found().size(),
                    List.of());
            List<NodeRow> nodes = nodes(ctx, selection);
            JsonLists.respond(ctx, envelope, nodes, NodeJson::of, rowBytes(nodes));
        });
        routes.get("/api/v1/namespaces/{name}/nodes.csv", ctx -> {
            NamespaceDetail detail = requestedNamespace(ctx);
            ctx.contentType("text/csv; charset=utf-8; header=present");
            ctx.header(
                    "Content-Disposition",
                    "attachment; filename=\"" + detail.summary().name() + "-nodes.csv\"");
            List<NodeRow> nodes = nodes(ctx, selectNodes(ctx, detail));
            StreamedBody.respond(ctx, NodeCsv.lines(nodes), rowBytes(nodes));
        });
        routes.get("/api/v1/namespaces/{name}/targets", NamespaceApi::targets);
    }

    private static void list(Context ctx) {
        AdminFacade facade = Viewer.of(ctx).facade();
        NamespaceQuery query = NamespaceQuery.of(new Parameters(ctx), NamespaceOrder.NAME);
        List<NamespaceSummary> served = query.select(onMachines(facade, new Parameters(ctx).text("machine")));
        ctx.json(new NamespaceList(
                Lists.transform(served, summary -> NamespaceJson.summary(summary, facade)),
                Lists.transform(
                        new NamespaceFacade(facade).unserved(),
                        it -> new UnservedNamespace(it.name().value(), Parameters.enumValue(it.cause()), it.nodes())),
                Lists.transform(facade.gateway().issues(), NamespaceJson::issue)));
    }

    /** Returns the namespaces that have a node on a matching machine, or all namespaces if the text is empty. */
    private static List<NamespaceSummary> onMachines(AdminFacade facade, String text) {
        if (text.isEmpty()) {
            return facade.summaries();
        }
        return Machines.matching(facade, text).stream()
                .flatMap(machine -> machine.namespaces().stream())
                .distinct()
                .flatMap(name -> facade.summary(name).stream())
                .toList();
    }

    private void show(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        String name = ctx.pathParam("name");
        ctx.json(new Namespace(
                NamespaceJson.summary(viewer.summary(name), viewer.facade()),
                NamespaceJson.configuration(name, viewer, clock.instant()),
                new NamespaceFacade(viewer.facade()).xds(name)));
    }

    private static void quotas(Context ctx) {
        String name = ctx.pathParam("name");
        List<QuotaReport> quotas = new NamespaceFacade(Viewer.of(ctx).facade()).quotas(name);
        if (quotas.isEmpty()) {
            throw Viewer.of(ctx).notServed(name);
        }
        ctx.json(new QuotaList(name, Lists.transform(quotas, NamespaceApi::quota)));
    }

    private static Quota quota(QuotaReport usage) {
        return new Quota(
                usage.resource(),
                usage.setting(),
                usage.used().isPresent() ? usage.used().getAsLong() : null,
                usage.limit());
    }

    /**
     * Serves Prometheus HTTP service discovery (http_sd). Prometheus replaces its targets with every list that it
     * receives, even an empty one, but keeps them after an error. If the gateway's node list may be incomplete, this
     * method therefore responds with an error, so that Prometheus does not drop the missing nodes.
     */
    private static void targets(Context ctx) {
        String name = ctx.pathParam("name");
        // Check whether the node list is complete before reading it. In the opposite order, the list could become
        // complete between the two steps, and the incomplete copy would be served.
        boolean isComplete = new NodeFacade(Viewer.of(ctx).facade()).hasCompleteNodeList(name);
        NamespaceDetail detail = requestedNamespace(ctx);
        TargetQuery query = TargetQuery.of(ctx.queryParamMap());
        if (!isComplete) {
            throw new ServiceUnavailableResponse(
                    "The node list may be incomplete. Keep your current targets and retry later.");
        }
        List<NodeView> nodes = detail.nodes().stream()
                .filter(node -> query.portOf(node).isPresent())
                .toList();
        JsonLists.respond(ctx, nodes, node -> target(name, node, query), bytes(nodes));
    }

    private static NodeSelection selectNodes(Context ctx, NamespaceDetail detail) {
        return NodeSelection.of(
                new NodeFacade(Viewer.of(ctx).facade()).rows(detail),
                NodeTableQuery.of(new Parameters(ctx), NodeOrder.NODE));
    }

    /**
     * Returns the requested page of the matching nodes, or all matching nodes if the request does not specify a page.
     */
    private static List<NodeRow> nodes(Context ctx, NodeSelection selection) {
        // Copy the page's rows, because rows() returns a sublist that would keep all matching nodes in memory.
        return ctx.queryParam("page") == null ? selection.found() : List.copyOf(selection.rows());
    }

    private static long rowBytes(List<NodeRow> rows) {
        return IDENTITY_BYTES
                        * rows.stream()
                                .filter(row -> row.enrollment().isPresent())
                                .count()
                + bytes(rows.stream()
                        .flatMap(row -> row.registration().stream())
                        .toList());
    }

    /** Returns the approximate size of the nodes in memory. */
    private static long bytes(List<NodeView> nodes) {
        long bytes = 0;
        for (NodeView node : nodes) {
            bytes += NODE_BYTES;
            for (String capability : node.details().capabilities()) {
                bytes += STRING_BYTES + capability.length();
            }
            for (Map.Entry<String, String> entry : node.details().metadata().entrySet()) {
                bytes += 2L * STRING_BYTES
                        + entry.getKey().length()
                        + entry.getValue().length();
            }
        }
        return bytes;
    }

    private static NamespaceDetail requestedNamespace(Context ctx) {
        return Viewer.of(ctx).namespace(ctx.pathParam("name"));
    }

    private static TargetGroup target(String namespace, NodeView node, TargetQuery query) {
        String address = HostPort.text(node.details().host(), query.portOf(node).orElseThrow());
        return new TargetGroup(List.of(address), TargetLabels.of(namespace, node));
    }
}
