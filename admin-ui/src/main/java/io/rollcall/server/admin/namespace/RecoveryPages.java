package io.rollcall.server.admin.namespace;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.text.ActionWarnings;

/** Serves the pages that clear a namespace's leader and reset its cluster. */
public record RecoveryPages(ActionPage page) {

    public void register(RoutesConfig routes) {
        routes.get("/namespaces/{name}/clear-leader", ctx -> {
            NamespaceSummary namespace = namespace(ctx);
            page.showUnlessDone(
                    ctx,
                    clearLeaderForm(namespace),
                    NamespaceOperations.clearLeader(namespace),
                    "The cluster has neither a leader nor a term, so there is nothing to clear.");
        });
        routes.post("/namespaces/{name}/clear-leader", ctx -> {
            NamespaceSummary namespace = namespace(ctx);
            page.execute(ctx, clearLeaderForm(namespace), NamespaceOperations.clearLeader(namespace));
        });
        routes.get("/namespaces/{name}/reset", ctx -> {
            NamespaceSummary namespace = namespace(ctx);
            page.show(
                    ctx,
                    resetForm(namespace),
                    NamespaceOperations.resetBootstrap(namespace.name(), namespace.epoch(), false));
        });
        routes.post("/namespaces/{name}/reset", ctx -> {
            NamespaceSummary namespace = namespace(ctx);
            boolean force = "yes".equals(ctx.formParam("confirmed"));
            page.execute(
                    ctx,
                    resetForm(namespace),
                    NamespaceOperations.resetBootstrap(namespace.name(), namespace.epoch(), force));
        });
    }

    private static ActionForm clearLeaderForm(NamespaceSummary namespace) {
        String question = "Clear the leader and term of " + namespace.name() + "?";
        return new ActionForm(
                        question,
                        ActionWarnings.OF_CLEARING_THE_LEADER,
                        "Clear leader",
                        "/namespaces/" + namespace.name())
                .withVersion(namespace.epoch() + "-" + namespace.term());
    }

    private static ActionForm resetForm(NamespaceSummary namespace) {
        int live = namespace.cluster().state().liveCount();
        return new ActionForm(
                        "Reset the cluster of " + namespace.name() + "?",
                        ActionWarnings.ofReset(namespace.epoch(), live),
                        "Reset cluster",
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
