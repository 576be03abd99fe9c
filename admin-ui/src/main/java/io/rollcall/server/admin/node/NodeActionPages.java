package io.rollcall.server.admin.node;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.web.ActionPage;
import io.rollcall.server.admin.web.Operation;
import java.util.List;

/**
 * Serves the pages that evict, revoke or remove nodes. The query string selects the nodes, as in
 * {@code ?node=3&node=reader/prom}.
 */
public record NodeActionPages(ActionPage page, NodeActions actions) {

    public void register(RoutesConfig routes) {
        for (NodeAction action : NodeAction.values()) {
            routes.get(action.route(), ctx -> {
                List<NodeRow> rows = selection(ctx);
                Operation<?>[] operations = rows.stream()
                        .map(row -> action.on(ctx.pathParam("name"), row))
                        .toArray(Operation<?>[]::new);
                page.show(ctx, actions.preview(ctx, action, rows), operations);
            });
            routes.post(action.route(), ctx -> {
                List<NodeRow> rows = selection(ctx);
                actions.requireRole(ctx, action, rows);
                page.submit(
                        ctx, actions.preview(ctx, action, rows), reason -> actions.perform(ctx, action, rows, reason));
            });
        }
    }

    private static List<NodeRow> selection(Context ctx) {
        return NodeActions.find(ctx, ctx.queryParams("node"));
    }
}
