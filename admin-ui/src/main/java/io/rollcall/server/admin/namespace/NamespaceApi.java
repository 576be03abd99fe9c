package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.https.StreamedBody;
import io.rollcall.server.admin.node.Machines;
import io.rollcall.server.admin.node.NodeApi;
import io.rollcall.server.admin.node.NodeCsv;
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
import io.rollcall.server.admin.web.json.JsonObject;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.tenant.deletion.NamespaceDeleter;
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
            ChartFacade charts = Viewer.of(ctx).facade().charts();
            ctx.json(charts.history(ctx.pathParam("name"))
                    .map(history -> NamespaceJson.history(
                            history, charts.gatewayHistory().interval()))
                    .orElseThrow(() -> new NotFoundResponse("No history found for this namespace.")));
        });
        routes.get("/api/v1/namespaces/{name}/nodes", ctx -> {
            NamespaceDetail detail = requestedNamespace(ctx);
            NodeSelection selection = selectNodes(ctx, detail);
            Nodes envelope = new Nodes(
                    detail.summary().name(),
                    detail.summary().revision(),
                    selection.found().size(),
                    List.of());
            List<NodeRow> nodes = nodes(ctx, selection);
            JsonLists.respond(ctx, envelope, nodes, NodeApi::json, rowBytes(nodes));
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
        List<JsonObject> served = query.select(onMachines(facade, new Parameters(ctx).text("machine"))).stream()
                .map(summary -> NamespaceJson.summary(summary, facade))
                .toList();
        List<Unserved> unserved =
                facade.namespaces().unserved().stream().map(Unserved::of).toList();
        ctx.json(new Namespaces(served, unserved, facade.gateway().issues()));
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
        JsonObject summary = NamespaceJson.summary(viewer.summary(name), viewer.facade());
        ctx.json(NamespaceJson.withConfiguration(summary, name, viewer, clock.instant())
                .put("xds", viewer.facade().namespaces().xds(name)));
    }

    private static void quotas(Context ctx) {
        String name = ctx.pathParam("name");
        List<QuotaReport> quotas = Viewer.of(ctx).facade().namespaces().quotas(name);
        if (quotas.isEmpty()) {
            throw Viewer.of(ctx).notServed(name);
        }
        ctx.json(new JsonObject()
                .put("namespace", name)
                .put("quotas", quotas.stream().map(NamespaceApi::quota).toList()));
    }

    private static JsonObject quota(QuotaReport usage) {
        return new JsonObject()
                .put("resource", usage.resource())
                .put("quota", usage.setting())
                .put("used", usage.used().isPresent() ? usage.used().getAsLong() : null)
                .put("value", usage.limit());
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
        boolean isComplete = Viewer.of(ctx).facade().nodes().hasCompleteNodeList(name);
        NamespaceDetail detail = requestedNamespace(ctx);
        TargetQuery query = TargetQuery.of(ctx.queryParamMap());
        if (!isComplete) {
            throw new ServiceUnavailableResponse(
                    "The node list may be incomplete. Keep your current targets and retry later.");
        }
        List<NodeView> nodes = detail.nodes().stream()
                .filter(node -> query.portOf(node).isPresent())
                .toList();
        JsonLists.respond(ctx, nodes, node -> TargetGroup.of(name, node, query), bytes(nodes));
    }

    private static NodeSelection selectNodes(Context ctx, NamespaceDetail detail) {
        return NodeSelection.of(
                Viewer.of(ctx).facade().nodes().rows(detail), NodeTableQuery.of(new Parameters(ctx), NodeOrder.NODE));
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

    record Namespaces(List<JsonObject> namespaces, List<Unserved> unserved, List<Issue> gatewayIssues) {}

    record Unserved(String name, String cause, int nodes) {
        static Unserved of(NamespaceDeleter.Unserved stored) {
            return new Unserved(stored.name().value(), Parameters.enumValue(stored.cause()), stored.nodes());
        }
    }

    /** @param matched the total number of nodes that match the filter, before pagination */
    record Nodes(String namespace, long revision, int matched, List<?> nodes) {}

    /** An entry of the http_sd response. Add no fields, because Prometheus rejects a list with unknown fields. */
    record TargetGroup(List<String> targets, Map<String, String> labels) {
        static TargetGroup of(String namespace, NodeView node, TargetQuery query) {
            String address =
                    HostPort.text(node.details().host(), query.portOf(node).orElseThrow());
            return new TargetGroup(List.of(address), TargetLabels.of(namespace, node));
        }
    }
}
