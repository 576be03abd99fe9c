package io.rollcall.server.registry.liveness;

import io.rollcall.server.registry.SessionEnd;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Collects evidence that two processes use the same node id. Guarded by the per-namespace lock in
 * {@link DuplicateNodeDetector}. All times are in nanoseconds.
 */
final class DuplicateEvidence {
    /** The times of the latest events that suggested a duplicate process, oldest first. */
    private final Deque<Long> evidence = new ArrayDeque<>(DuplicateNodeDetector.EVIDENCE_THRESHOLD);

    private String address;
    private String previousAddress;
    private long changedAt;
    private long window;
    /**
     * Whether the latest replacement of the node's session by a new registration has already been counted as evidence.
     * This flag prevents one replacement from being counted twice.
     */
    private boolean isReplacementCounted = true;

    DuplicateEvidence(String address, long now) {
        this.address = address;
        this.previousAddress = address;
        this.changedAt = now;
    }

    /**
     * Records a committed change to the node. If the node has switched back to its previous address, the change counts
     * as evidence that two processes use the node's id.
     *
     * @param ended how the previous session ended, or empty if this change did not end a session
     * @param newWindow how long each piece of evidence remains relevant. This value replaces the previous one
     */
    void recordChange(String newAddress, Optional<SessionEnd.Reason> ended, long newWindow, long now) {
        window = newWindow;
        changedAt = now;
        if (ended.filter(SessionEnd.Reason.REPLACED::equals).isPresent()) {
            isReplacementCounted = false;
        }
        if (!newAddress.equals(address)) {
            boolean isPreviousAddress = newAddress.equals(previousAddress);
            previousAddress = address;
            address = newAddress;
            if (isPreviousAddress) {
                add(now);
            }
        }
    }

    /**
     * Records a heartbeat from a session that has been replaced by a newer registration. Such a heartbeat shows that
     * the old process is still running alongside the new one. Each replaced session counts as evidence at most once.
     */
    void recordStaleHeartbeat(long now) {
        if (!isReplacementCounted) {
            add(now);
        }
    }

    private void add(long now) {
        isReplacementCounted = true;
        if (evidence.size() == DuplicateNodeDetector.EVIDENCE_THRESHOLD) {
            evidence.removeFirst();
        }
        evidence.addLast(now);
    }

    boolean isDuplicate(long now) {
        return evidence.size() == DuplicateNodeDetector.EVIDENCE_THRESHOLD
                && evidence.getLast() - evidence.getFirst() <= window
                && now - evidence.getLast() <= window;
    }

    /**
     * Returns whether this object can be discarded, because the node's last change and all evidence are more than
     * {@code window} nanoseconds old.
     */
    boolean isExpired(long now) {
        return now - changedAt > window && (evidence.isEmpty() || now - evidence.getLast() > window);
    }

    /** Returns the node's current and previous address. */
    String addresses() {
        return String.join(" and ", new TreeSet<>(List.of(address, previousAddress)));
    }
}
