package io.rollcall.server.admin.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.nodes.NodePage;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.registry.NodeStatus;
import java.util.ArrayList;
import java.util.List;

/** Serves the pages that remove a node, clear a namespace's leader, and reset its bootstrap state. */
public final class ActionPages {
    private final ActionPage page;

    public ActionPages(ActionPage page) {
        this.page = page;
    }

    public void register(RoutesConfig routes) {
        routes.get("/namespaces/{name}/nodes/{id}/remove", ctx -> page.show(ctx, removeForm(ctx)));
        routes.post(
                "/namespaces/{name}/nodes/{id}/remove",
                ctx -> page.execute(
                        ctx, removeForm(ctx), RegistryOperations.removeNode(ctx.pathParam("name"), NodePage.id(ctx))));
        routes.get("/namespaces/{name}/clear-leader", ctx -> page.show(ctx, clearLeaderForm(namespace(ctx))));
        routes.post("/namespaces/{name}/clear-leader", ctx -> {
            NamespaceSummary namespace = namespace(ctx);
            page.execute(ctx, clearLeaderForm(namespace), RegistryOperations.clearLeader(namespace));
        });
        routes.get("/namespaces/{name}/reset", ctx -> page.show(ctx, resetForm(namespace(ctx))));
        routes.post("/namespaces/{name}/reset", ctx -> {
            NamespaceSummary namespace = namespace(ctx);
            boolean force = "yes".equals(ctx.formParam("confirmed"));
            page.execute(
                    ctx,
                    resetForm(namespace),
                    RegistryOperations.resetBootstrap(namespace.name(), namespace.epoch(), force));
        });
    }

    private static ActionForm removeForm(Context ctx) {
        String namespace = ctx.pathParam("name");
        NodeReport report = Viewer.of(ctx)
                .facade()
                .reports()
                .node(namespace, NodePage.id(ctx))
                .orElseThrow(NodePage::noSuchNode);
        NodeView node = report.node();
        boolean hasFailed = node.state() == NodeStatus.FAILED;
        List<String> consequences = new ArrayList<>();
        if (hasFailed) {
            consequences.add("The node has already failed. Removing it only hides it from the console.");
        } else {
            consequences.add(
                    "The node is deregistered immediately: other nodes no longer see it, and its session ends.");
        }
        if (node.leader()) {
            consequences.add("This node is the leader. No leader is listed until the cluster reports a new one.");
        }
        boolean isManaged =
                Viewer.of(ctx).facade().enrollment().namespace(namespace).isPresent();
        consequences.add("The node can register again if it is restarted. To prevent that, "
                + (isManaged ? "revoke it instead." : "block its certificate."));
        return new ActionForm(
                        "Remove node " + node.id() + " of " + namespace + "?",
                        consequences,
                        "Remove node",
                        "/namespaces/" + namespace)
                .withVersion(report.incarnation() + (hasFailed ? "-failed" : "-live"));
    }

    private static ActionForm clearLeaderForm(NamespaceSummary namespace) {
        List<String> consequences = List.of(
                "The next leader report is accepted with any term or without one, even if it is outdated.",
                "The cluster keeps running in its epoch, but has no listed leader until a node reports one.",
                "First stop or revoke the node that reported the wrong term, or it may report that term again.");
        String question = "Clear the leader and term of " + namespace.name() + "?";
        return new ActionForm(question, consequences, "Clear leader", "/namespaces/" + namespace.name())
                .withVersion(namespace.epoch() + "-" + namespace.term());
    }

    private static ActionForm resetForm(NamespaceSummary namespace) {
        int live = namespace.active() + namespace.suspected();
        List<String> consequences = new ArrayList<>(List.of(
                "The next node that registers bootstraps a new cluster in epoch " + (namespace.epoch() + 1) + ".",
                "The leader and term are cleared. This cannot be undone."));
        if (live > 0) {
            consequences.add(
                    "Running nodes will be notified and will register again in the new cluster, but members of the old"
                            + " cluster are refused until they leave it. Data that the old cluster committed may be lost.");
        }
        return new ActionForm(
                        "Reset the bootstrap state of " + namespace.name() + "?",
                        consequences,
                        "Reset bootstrap",
                        "/namespaces/" + namespace.name())
                .withVersion(Long.toString(namespace.epoch()))
                .withConfirmation(
                        live > 0
                                ? "Reset even though " + Formats.count(live, "node is", "nodes are") + " running"
                                : "");
    }

    private static NamespaceSummary namespace(Context ctx) {
        return Viewer.of(ctx).summary(ctx.pathParam("name"));
    }
}
