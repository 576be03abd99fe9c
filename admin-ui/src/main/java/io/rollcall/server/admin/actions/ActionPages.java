package io.rollcall.server.admin.actions;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.Viewer;
import java.util.ArrayList;
import java.util.List;

/** Serves the pages that clear a namespace's leader and reset its bootstrap state. */
public record ActionPages(ActionPage page) {

    public void register(RoutesConfig routes) {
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
            consequences.add("Each member that runs under 'rollcall run' stops its server, and keeps its data.");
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
