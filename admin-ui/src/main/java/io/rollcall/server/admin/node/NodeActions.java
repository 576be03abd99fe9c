package io.rollcall.server.admin.node;

import com.github.benmanes.caffeine.cache.Ticker;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.NotFoundResponse;
import io.javalin.http.ServiceUnavailableResponse;
import io.rollcall.admin.NodeTypes.ChangedNode;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.ActionForm;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Performs a {@link NodeAction} on the selected nodes. Each node gets its own audit record, and counts as one action
 * toward the user's rate limit.
 */
public record NodeActions(AuditedActions actions, Ticker ticker, Clock clock) {

    /** The maximum number of nodes that one request may select. It equals the size of a page of the node list. */
    public static final int MAX_NODES = 100;

    /**
     * The time limit for one request. Once it has passed, the remaining selected nodes are left unchanged. Without the
     * limit, changing all selected nodes could take minutes if the store is slow.
     */
    private static final Duration MAX_DURATION = Duration.ofSeconds(20);

    /**
     * Looks up the selected nodes in the node list of the request's namespace. Responds with 400 if the selection is
     * empty, too large or malformed, and with 404 if one of its nodes is not in that list.
     *
     * @param selection node ids, or identities such as {@code node/3} and {@code reader/prometheus}
     */
    public static List<NodeRow> find(Context ctx, List<String> selection) {
        Viewer viewer = Viewer.of(ctx);
        String namespace = viewer.summary(ctx.pathParam("name")).name();
        if (selection.isEmpty() || selection.size() > MAX_NODES) {
            throw new BadRequestResponse("Select 1 to " + MAX_NODES + " nodes.");
        }
        return selection.stream()
                .map(NodeActions::parse)
                .distinct()
                .map(name -> new NodeFacade(viewer.facade())
                        .row(namespace, name)
                        .orElseThrow(() -> new NotFoundResponse(name + " is not listed in " + namespace + ".")))
                .toList();
    }

    private static IdentityName parse(String text) {
        try {
            return IdentityName.parse(text.contains("/") ? text : "node/" + text);
        } catch (IllegalArgumentException e) {
            throw new BadRequestResponse(String.valueOf(e.getMessage()));
        }
    }

    /** Describes what the action would do. Refuses the whole selection if the state of any node does not allow it. */
    public ActionForm preview(Context ctx, NodeAction action, List<NodeRow> rows) throws ChangeRefusedException {
        String namespace = ctx.pathParam("name");
        for (NodeRow row : rows) {
            action.requireApplicable(Viewer.of(ctx).facade(), namespace, row);
        }
        return NodeActionPreview.of(Viewer.of(ctx), namespace, action, rows, clock.instant());
    }

    public void requireRole(Context ctx, NodeAction action, List<NodeRow> rows) {
        rows.forEach(row -> actions.requireRole(ctx, action.on(ctx.pathParam("name"), row)));
    }

    /**
     * Changes the nodes in order, and stops at the first failure. The error message names the nodes already changed.
     */
    public List<ChangedNode> perform(Context ctx, NodeAction action, List<NodeRow> rows, String reason)
            throws ChangeRefusedException {
        long start = ticker.read();
        List<ChangedNode> done = new ArrayList<>();
        for (NodeRow row : rows) {
            try {
                if (ticker.read() - start > MAX_DURATION.toNanos()) {
                    throw new ServiceUnavailableResponse("The request took too long. Repeat it for the other nodes.");
                }
                Optional<String> token = actions.perform(ctx, action.on(ctx.pathParam("name"), row), reason);
                done.add(new ChangedNode(row.identity().toString(), token.orElse(null)));
            } catch (ChangeRefusedException | HttpResponseException e) {
                if (done.isEmpty()) {
                    throw e;
                }
                throw ChangeRefusedException.withMessage(
                        "partially_applied",
                        "The action succeeded for "
                                + done.stream().map(ChangedNode::identity).collect(Collectors.joining(", "))
                                + ", and stopped at " + row.identity() + ". For that node: " + e.getMessage());
            }
        }
        return done;
    }
}
