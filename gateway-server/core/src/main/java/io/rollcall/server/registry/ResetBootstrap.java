package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import java.time.Instant;
import java.util.Map;

/**
 * Allows the cluster to be bootstrapped again, at an operator's request (B4). Starts the next epoch, in which Raft
 * terms start over. The new cluster's first election has term 1, so its leader would be refused as outdated if the old
 * term were kept (L1).
 *
 * <p>A reset also helps a running cluster whose members are refused with {@code EPOCH_UNKNOWN}. It discards the
 * confirmed grant of the earlier cluster, so that the registry can adopt the members' epoch (B7). A second reset could
 * advance past that epoch, and so end it.
 *
 * @param force whether to reset even if nodes are still running
 * @param expectedEpoch the epoch that must be current for the reset to proceed, or 0 to skip this check
 * @param reason the operator's reason, for the audit log
 * @param now the wall-clock time, for display
 */
public record ResetBootstrap(boolean force, long expectedEpoch, String reason, Instant now)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.RESET;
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
        draft.openNextEpoch(now);
        return draft.state();
    }
}
