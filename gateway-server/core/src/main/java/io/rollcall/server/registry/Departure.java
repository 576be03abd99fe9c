package io.rollcall.server.registry;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a node's last session ended, so that the cluster's health can account for a node that is gone (H1). The
 * record is stored in the node's latest {@link SessionEnd}. It therefore remains after the node has left the node list,
 * and after a restart of the gateway.
 *
 * @param since the wall-clock time at which the node stopped serving. If the node keeps crashing and restarting, this
 *     is the time of the first crash. A node that was ready again and then missed heartbeats has the later time.
 * @param endedAt the wall-clock time at which the session ended
 * @param hasDisk whether the node was a member of a cluster that keeps its state on disk
 * @param failure the message with which the node reported its failure, or an empty string unless the kind is
 *     {@code FAILED}
 * @param lapses the series that the node continues if it restarts after a crash, or null
 */
public record Departure(
        Kind kind,
        long epoch,
        Instant since,
        Instant endedAt,
        boolean hasDisk,
        String address,
        Software software,
        String failure,
        @Nullable Lapses lapses) {

    private static final int OVERHEAD_BYTES = 200;
    private static final int LAPSES_BYTES = 200;

    /** How the session ended. The names of the constants are stored, and must not change. */
    public enum Kind {
        /** The node deregistered, or was evicted. */
        STOPPED,
        /** The node's lease expired, or the node started again without having deregistered. */
        SILENT,
        /** The node reported a failure. */
        FAILED,
        /** The member stopped because a reset had ended its epoch. */
        RESET,
        /** The node has left permanently. */
        RETIRED;

        private boolean isCrash() {
            return this == SILENT || this == FAILED;
        }
    }

    /** Returns the record for a session that ends now, or null if its end does not affect the cluster's health. */
    static @Nullable Departure of(NamespaceState state, Node node, Kind kind, String failure, Instant now) {
        Bootstrap bootstrap = state.bootstrap();
        boolean isMember = node.role().isMember() && node.epoch() == bootstrap.epoch();
        NodeDetails details = node.details();
        Software software = Software.of(details, bootstrap);
        if (kind == Kind.STOPPED && node.role().isMember() && !isMember && bootstrap.isOpen()) {
            return new Departure(Kind.RESET, bootstrap.epoch(), now, now, false, details.address(), software, "", null);
        }
        boolean isServing = !node.isInLapse();
        Optional<Departure> previous = state.endedSessions().departureOf(node.id());
        boolean mayHaveDisk = isMember && !node.isLegacy();
        boolean isStillMissing = !mayHaveDisk
                && previous.filter(it -> it.hasDisk && it.isMissingFrom(bootstrap))
                        .isPresent();
        boolean hasDisk = kind != Kind.RETIRED && (isStillMissing || (mayHaveDisk && bootstrap.hasDisks()));
        if (!hasDisk && (kind == Kind.STOPPED || kind == Kind.RETIRED)) {
            // When a node without a disk leaves, the cluster stops expecting it, so it normally needs no record. The
            // exception is a serving member that leaves while other nodes are suspected or failed, as in a job that
            // completes with fewer workers. Without a record of the orderly exit, the health check would see only the
            // failed nodes, and would report the finished cluster as down.
            boolean hasOutlivedOthers = isMember && isServing && state.failed() + state.suspected() > 0;
            return hasOutlivedOthers
                    ? new Departure(Kind.RETIRED, bootstrap.epoch(), now, now, false, "", Software.UNKNOWN, "", null)
                    : previous.filter(it -> it.kind == Kind.RETIRED).orElse(null);
        }
        boolean isNewSilence = kind == Kind.SILENT && !node.role().isJoining() && node.status() != NodeStatus.ACTIVE;
        boolean isRepeatedCrash = kind.isCrash()
                && !isNewSilence
                && previous.filter(it -> it.isFailureBefore(node)).isPresent()
                && node.joinedAt().plus(Lapses.MIN_STABLE_RUN).isAfter(now);
        Instant since = isServing ? now : node.statusSince();
        if (isStillMissing || isRepeatedCrash) {
            since = previous.orElseThrow().since;
        }
        // A node that keeps crashing while it joins makes its cluster degraded anyway. Counting those crashes would
        // only keep the cluster degraded after the node had been repaired.
        Lapses lapses = node.role().isJoining() ? node.lapses() : node.lapsesAfterOneAt(now);
        return new Departure(
                kind,
                bootstrap.epoch(),
                since,
                now,
                hasDisk,
                details.address(),
                software,
                failure,
                kind.isCrash() ? lapses : null);
    }

    /**
     * Returns the departure record for a session that ends although its node is expected to continue in a new session.
     * Either the node has already registered again, or the gateway is ending the session to make the node register
     * again. Returns null if the end of the session does not affect the cluster's health.
     */
    static @Nullable Departure ofInterruption(NamespaceState state, Node node, SessionEnd.Reason reason, Instant now) {
        // A running client replaces its own session only when the epoch has changed (B5). A replacement within the same
        // epoch therefore means that the previous process was probably killed.
        if (reason == SessionEnd.Reason.REPLACED
                && node.epoch() == state.bootstrap().epoch()) {
            return of(state, node, Kind.SILENT, "", now);
        }
        Departure stop = of(state, node, Kind.STOPPED, "", now);
        if (stop != null && stop.hasDisk) {
            return stop;
        }
        // If the node crashed earlier and has only been waiting for the next epoch since then, it has not recovered
        // yet. Keep the record of that crash.
        return state.endedSessions()
                .departureOf(node.id())
                .filter(last -> node.role().isJoining() && !last.hasDisk && last.isFailureBefore(node))
                .orElse(null);
    }

    /**
     * Returns the departure record for a member whose session the gateway ends because of a recovery (S4). In a
     * recovery, another node forms the cluster again from its own data, in {@code newEpoch}. The record makes the new
     * cluster expect this member to return.
     */
    static Departure ofRecovery(NamespaceState state, Node node, long newEpoch, Instant now) {
        Instant since = node.isInLapse() ? node.statusSince() : now;
        NodeDetails details = node.details();
        Software software = Software.of(details, state.bootstrap());
        return new Departure(Kind.STOPPED, newEpoch, since, now, true, details.address(), software, "", null);
    }

    /**
     * Returns whether the node is a missing member, which means that the cluster expects it until it returns or is
     * retired. There are two cases. The first is a member of the current epoch that has a disk. The second is a member
     * that has stopped because of a reset. The reset may have been a mistake, so that member is expected until a new
     * cluster begins to form.
     */
    public boolean isMissingFrom(Bootstrap bootstrap) {
        return (hasDisk || (kind == Kind.RESET && bootstrap.isOpen())) && epoch == bootstrap.epoch();
    }

    /**
     * Returns whether this record describes a crash, and the current session of {@code node} is the restart after that
     * crash. A session that begins ten minutes or more after the crash is treated as an unrelated use of the same node
     * ID.
     */
    public boolean isFailureBefore(Node node) {
        return kind.isCrash()
                && (!hasDisk || epoch == node.epoch())
                && endedAt.plus(Lapses.MIN_STABLE_RUN).isAfter(node.joinedAt());
    }

    /**
     * Returns a copy of this record for a recovery, in which the cluster forms again from one member's data (S4). The
     * copy marks this node as a stopped member that the cluster expects to return in {@code newEpoch}.
     */
    Departure recoveringIn(long newEpoch) {
        return new Departure(Kind.STOPPED, newEpoch, since, endedAt, true, address, software, "", null);
    }

    int estimatedBytes() {
        return OVERHEAD_BYTES
                + (lapses == null ? 0 : LAPSES_BYTES)
                + address.length()
                + Character.BYTES * failure.length();
    }
}
