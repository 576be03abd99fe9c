package io.rollcall.server.admin.actions;

import com.google.common.hash.Hashing;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.rollcall.process.SupervisorStatus;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.viewer.EnrollmentFacade;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.tenant.state.JoinTokenRecord;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Serves the pages that remove or revoke the nodes in the query string, such as {@code ?node=3&node=reader/prom}. */
public record NodeActionPages(ActionPage page, NodeActions actions, Clock clock) {

    public void register(RoutesConfig routes) {
        for (NodeAction action : NodeAction.values()) {
            routes.get(action.route(), ctx -> page.show(ctx, form(ctx, action, selection(ctx))));
            routes.post(action.route(), ctx -> {
                List<NodeRow> rows = selection(ctx);
                actions.requireRole(ctx, action, rows);
                page.submit(ctx, form(ctx, action, rows), reason -> actions.perform(ctx, action, rows, reason));
            });
        }
    }

    private static List<NodeRow> selection(Context ctx) {
        return NodeActions.find(ctx, ctx.queryParams("node"));
    }

    private ActionForm form(Context ctx, NodeAction action, List<NodeRow> rows) {
        String namespace = ctx.pathParam("name");
        boolean isRemoval = action == NodeAction.REMOVE;
        EnrollmentFacade enrollment = Viewer.of(ctx).facade().enrollment();
        List<String> effects = new ArrayList<>();
        describe(effects, rows, NodeRow::holdsLease, "Running: %s. Check that the other members keep a majority.");
        describe(effects, rows, row -> !row.holdsLease() && rows.size() > 1, "Without a lease: %s.");
        describe(
                effects,
                rows,
                row -> row.registration().filter(NodeView::leader).isPresent(),
                "The leader is %s. No leader is listed until the cluster reports a new one.");
        effects.addAll(enrollment.namespace(namespace).isPresent() ? ofEnrolled(action) : ofExternal(action));
        describe(
                effects,
                rows,
                row -> row.holdsLease()
                        && row.registration().orElseThrow().details().metadata().containsKey(SupervisorStatus.ROLE_KEY),
                "When it leaves its cluster, 'rollcall run' stops the server of %s, and keeps the data.");
        if (isRemoval) {
            describe(effects, rows, NodeRow::isRevoked, "This lifts the revocation of %s.");
            describe(
                    effects,
                    rows,
                    row -> row.hasEnrollment(it -> it.identity().pod() != null),
                    "A pod can enroll again with its service account token: %s.");
        }
        String tokenEffect = isRemoval
                ? " stays usable, so its holders can enroll again."
                : " is still usable and is revoked too. Other nodes that it has enrolled keep their access.";
        enrollment.joinTokens(namespace).stream()
                .filter(token -> token.state(clock.instant()) == JoinTokenRecord.State.USABLE)
                .map(JoinTokenRecord::id)
                .filter(id -> rows.stream()
                        .anyMatch(row ->
                                row.hasEnrollment(it -> id.equals(it.identity().joinToken()))))
                .forEach(id -> effects.add("Join token " + id + tokenEffect));

        String verb = Formats.capitalized(action.name());
        String subject = rows.size() == 1 ? rows.get(0).label() : rows.size() + " nodes";
        // A revocation ignores the session, because a node could otherwise evade it by registering repeatedly.
        String state = rows.stream()
                .map(row -> row.keyVersion() + (isRemoval ? session(row) : ""))
                .toList()
                .toString();
        return new ActionForm(
                        verb + " " + subject + " of " + namespace + "?", effects, verb, "/namespaces/" + namespace)
                .withVersion(Hashing.sha256().hashUnencodedChars(state).toString());
    }

    private static String session(NodeRow row) {
        return row.holdsLease()
                ? row.registration().orElseThrow().entry().session().toString()
                : "";
    }

    private static void describe(List<String> effects, List<NodeRow> rows, Predicate<NodeRow> applies, String text) {
        String nodes = rows.stream().filter(applies).map(NodeRow::label).collect(Collectors.joining(", "));
        if (!nodes.isEmpty()) {
            effects.add(text.formatted(nodes));
        }
    }

    private static List<String> ofEnrolled(NodeAction action) {
        return action == NodeAction.REMOVE
                ? List.of(
                        "A running member is disconnected, and other nodes no longer see it, but it may stay in its"
                                + " cluster. Stop it first, or revoke it to make it leave.",
                        "Each key stops working, so the machine must enroll again to return. Its ID becomes free for"
                                + " another machine, while peers still accept the old certificate until it expires.")
                : List.of(
                        "A running member is disconnected from all gateways within five seconds, and leaves its cluster.",
                        "Each key stops working. The node stays listed, and its ID is blocked until you remove it.");
    }

    private static List<String> ofExternal(NodeAction action) {
        return action == NodeAction.REMOVE
                ? List.of(
                        "A running member leaves its cluster, and other nodes no longer see it.",
                        "The node can register again if it is restarted. To prevent that, revoke it instead.")
                : List.of(
                        "A running member is disconnected from all gateways within five seconds, and leaves its cluster.",
                        "The certificates with which it is connected to this gateway are blocked until you unblock them"
                                + " on the Security page. Other certificates still work, so also revoke the node at its CA.");
    }
}
