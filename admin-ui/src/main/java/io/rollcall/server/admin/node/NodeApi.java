package io.rollcall.server.admin.node;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.admin.NodeTypes;
import io.rollcall.admin.NodeTypes.ChangedNode;
import io.rollcall.admin.NodeTypes.ChangedNodes;
import io.rollcall.admin.NodeTypes.JoinProgress;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Problem;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.json.JsonBody;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.util.List;

/** Serves the JSON equivalent of a node's page, and the routes that evict, revoke and remove nodes. */
public record NodeApi(NodeActions actions) {

    public void register(RoutesConfig routes) {
        routes.get("/api/v1/namespaces/{name}/nodes/{id}", ctx -> {
            String namespace = ctx.pathParam("name");
            AdminFacade facade = Viewer.of(ctx).facade();
            int id = NodePage.id(ctx);
            NodeRow row =
                    new NodeFacade(facade).row(namespace, IdentityName.node(id)).orElseThrow(NodePage::noSuchNode);
            ctx.json(NodeJson.details(namespace, row, new NodeFacade(facade).report(namespace, id)));
        });
        routes.get("/api/v1/namespaces/{name}/nodes/{id}/joining", NodeApi::joining);
        for (NodeAction action : NodeAction.values()) {
            routes.post("/api/v1" + action.route(), ctx -> change(ctx, action));
        }
    }

    private void change(Context ctx, NodeAction action) throws ChangeRefusedException {
        NodeTypes.NodeSelection request = JsonBody.of(ctx, NodeTypes.NodeSelection.class);
        String reason = JsonBody.reason(request.reason());
        List<NodeRow> rows = NodeActions.find(ctx, request.nodes());
        actions.requireRole(ctx, action, rows);
        ActionForm preview = actions.preview(ctx, action, rows);
        if (request.version() != null && !request.version().equals(preview.version())) {
            throw new ChangeRefusedException("conflict", "a node has changed in the meantime; check it, and try again");
        }
        List<ChangedNode> changed = request.dryRun() ? List.of() : actions.perform(ctx, action, rows, reason);
        ctx.json(new ChangedNodes(changed, preview.question(), preview.consequences(), preview.version()));
    }

    /**
     * Responds with a checklist of the steps that a starting node goes through, from connecting to sending its first
     * heartbeat, and the state of each step. The node need not be registered yet.
     */
    private static void joining(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        String namespace = viewer.summary(ctx.pathParam("name")).name();
        Diagnosis diagnosis = new NodeFacade(viewer.facade()).diagnosis(namespace, NodePage.id(ctx));
        ctx.json(new JoinProgress(
                diagnosis.isWorking(),
                JoinStep.of(diagnosis).stream().map(NodeApi::step).toList()));
    }

    private static NodeTypes.JoinStep step(JoinStep step) {
        return new NodeTypes.JoinStep(
                step.name(),
                step.state(),
                step.problem().map(Problem::summary).orElse(""),
                step.problem().map(Problem::remedy).orElse(""),
                step.problem().flatMap(Problem::refusal).orElse(null));
    }
}
