package io.rollcall.server.registry;

import io.rollcall.server.error.Refusal;
import io.rollcall.server.leader.LeaderRegister;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Allows the cluster to be bootstrapped again, at an operator's request (B4). Starts the next epoch, in which Raft
 * terms start over.
 *
 * <p>Nodes that sent an incarnation (session id) keep their sessions, because their clients notice the higher epoch and
 * register again (B5). Legacy clients send no incarnation and cannot see the epoch, so the reset ends their sessions.
 * A legacy client's next heartbeat gets {@code not_found}, which makes the client register again.
 *
 * @param force whether to reset even if nodes are still running
 * @param expectedEpoch the epoch that must be current for the reset to proceed, or 0 to skip this check
 * @param reason the operator's reason, for the audit log
 * @param now the wall-clock time, for display
 */
public record ResetBootstrap(boolean force, long expectedEpoch, String reason, Instant now)
        implements Command<NamespaceState> {

    @Override
    public String name() {
        return "ResetBootstrap";
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("force", force, "epoch", expectedEpoch, "reason", reason);
    }

    @Override
    public NamespaceState decide(Draft draft) {
        NamespaceState before = draft.state();
        long epoch = before.bootstrap().epoch();
        if (expectedEpoch != 0 && expectedEpoch != epoch) {
            throw Refusal.EPOCH_MISMATCH.because(
                    "epoch: " + expectedEpoch + " (expected: " + epoch + ", the namespace's current epoch)");
        }
        if (before.liveCount() > 0 && !force) {
            throw Refusal.NODES_RUNNING.because(
                    before.liveCount() == 1
                            ? "1 node is still running. Stop it, or reset with force."
                            : before.liveCount() + " nodes are still running. Stop them, or reset with force.");
        }
        List<Node> legacyNodes = before.liveNodes()
                .filter(node -> node.session().incarnation().implicit())
                .toList();
        for (Node node : legacyNodes) {
            draft.drop(node.id(), Optional.of(new SessionEnd(node.session().incarnation(), SessionEnd.Reason.RESET)));
        }
        draft.set(Bootstrap.open(Math.addExact(epoch, 1)));
        draft.set(LeaderRegister.empty(now));
        return draft.state();
    }
}
