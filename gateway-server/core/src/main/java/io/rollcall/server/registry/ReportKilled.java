package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Handles a waiting node's report that the processes of other nodes on its machine have ended (B4). Their sessions end
 * as if their leases had expired, but the next epoch does not wait for them to return. A session that has been replaced
 * or removed in the meantime is ignored.
 *
 * @param killed the incarnation number of each node whose process has ended
 * @param now the wall-clock time, for display
 */
public record ReportKilled(NodeId reporter, long incarnationNumber, Map<NodeId, Long> killed, Instant now)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.KILL_REPORT;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("reporter", reporter.value(), "incarnation", Incarnation.unsigned(incarnationNumber));
    }

    @Override
    public NamespaceState decide(Draft draft) {
        Node caller = RequestEpoch.requireCaller(draft.state(), reporter, incarnationNumber);
        killed.forEach((id, incarnation) -> {
            Optional<Node> live = draft.state().live(id, incarnation);
            if (live.isPresent()) {
                requireSuspected(live.get());
                requireInScope(caller, id, live.get().details().process());
                draft.kill(live.get(), now);
                return;
            }
            ExpiredMember.find(draft.state(), id, incarnation)
                    .filter(member -> !member.hasExited())
                    .ifPresent(member -> requireInScope(caller, id, member.process()));
            draft.exitLate(id, incarnation);
        });
        return draft.state();
    }

    private static void requireSuspected(Node node) {
        if (node.status() == NodeStatus.ACTIVE) {
            throw Refusal.NODES_RUNNING.because("killed: node " + node.id() + " has an active session");
        }
    }

    private static void requireInScope(Node caller, NodeId id, @Nullable NodeProcess process) {
        NodeProcess own = caller.details().process();
        if (own == null || !own.canCheck(process)) {
            throw Refusal.BAD_FIELD.because(
                    "killed: node " + id + " (expected: another process in the caller's scope)");
        }
    }
}
