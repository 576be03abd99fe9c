package io.rollcall.server.registry;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a node's last session ended, as far as the cluster's health depends on it (H1). The record is part of the node's
 * latest {@link SessionEnd}, so it outlasts {@code failed-retention} and a restart of the gateway.
 *
 * @param since the wall-clock time at which the node stopped serving, which a restart loop does not advance
 * @param endedAt the wall-clock time at which the session ended
 * @param hasDisk whether the node was a member of a cluster that keeps its state on disk
 * @param failure the node's own text if the kind is {@code FAILED}, and otherwise empty
 * @param crashes how often the node has failed or stopped responding after it had become ready, since it last ran stably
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
        int crashes) {

    /** If a node crashes again within this time after its start, its previous fault continues. */
    private static final Duration MIN_STABLE_RUN = Duration.ofMinutes(10);

    /** After this many crashes in a row, a node keeps its cluster degraded even while it is ready. */
    private static final int CRASHES_PER_RESTART_LOOP = 5;

    private static final int OVERHEAD_BYTES = 200;

    /** The names of the constants are stored. */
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

    /** Returns the record for a session that ends now, or null if the cluster's health cannot depend on it. */
    static @Nullable Departure of(NamespaceState state, Node node, Kind kind, String failure, Instant now) {
        Bootstrap bootstrap = state.bootstrap();
        boolean isMember = node.role().isMember() && node.epoch() == bootstrap.epoch();
        NodeDetails details = node.details();
        Software software = Software.of(details, bootstrap);
        if (kind == Kind.STOPPED && node.role().isMember() && !isMember && bootstrap.isOpen()) {
            return new Departure(Kind.RESET, bootstrap.epoch(), now, now, false, details.address(), software, "", 0);
        }
        boolean isServing = isServing(node);
        Optional<Departure> previous = state.endedSessions().departureOf(node.id());
        boolean mayHaveDisk = isMember && !node.isLegacy();
        boolean isStillMissing = !mayHaveDisk
                && previous.filter(it -> it.hasDisk && it.isMissingFrom(bootstrap))
                        .isPresent();
        boolean hasDisk = kind != Kind.RETIRED && (isStillMissing || (mayHaveDisk && bootstrap.hasDisks()));
        if (!hasDisk && (kind == Kind.STOPPED || kind == Kind.RETIRED)) {
            // A member that finishes after others have failed shows that those failures did not stop the cluster.
            boolean hasOutlivedOthers = isMember && isServing && state.failed() + state.suspected() > 0;
            return hasOutlivedOthers
                    ? new Departure(Kind.RETIRED, bootstrap.epoch(), now, now, false, "", Software.UNKNOWN, "", 0)
                    : previous.filter(it -> it.kind == Kind.RETIRED).orElse(null);
        }
        boolean isRepeatedCrash = kind.isCrash()
                && previous.filter(it -> it.isFailureBefore(node)).isPresent()
                && node.joinedAt().plus(MIN_STABLE_RUN).isAfter(now);
        Instant since = isServing ? now : node.statusSince();
        if (isStillMissing || isRepeatedCrash) {
            since = previous.orElseThrow().since;
        }
        // A node that crashes while it is still joining already degrades its cluster. If those crashes were
        // counted, the cluster would stay degraded for a restart loop after the node had been repaired.
        boolean wasReady = !node.role().isJoining();
        int crashes = (isRepeatedCrash ? previous.orElseThrow().crashes : 0) + (kind.isCrash() && wasReady ? 1 : 0);
        return new Departure(
                kind, bootstrap.epoch(), since, now, hasDisk, details.address(), software, failure, crashes);
    }

    /** Returns the record for a session whose node continues with another one, or null if the health needs none. */
    static @Nullable Departure ofInterruption(NamespaceState state, Node node, SessionEnd.Reason reason, Instant now) {
        // A client replaces its own session in a new epoch (B5). In the same epoch, its process was probably killed.
        if (reason == SessionEnd.Reason.REPLACED
                && node.epoch() == state.bootstrap().epoch()) {
            return of(state, node, Kind.SILENT, "", now);
        }
        Departure stop = of(state, node, Kind.STOPPED, "", now);
        if (stop != null && stop.hasDisk) {
            return stop;
        }
        // A node that has waited for the next epoch is still recovering from its crash.
        return state.endedSessions()
                .departureOf(node.id())
                .filter(last -> node.role().isJoining() && !last.hasDisk && last.isFailureBefore(node))
                .orElse(null);
    }

    /** Returns the record for a session that a recovery ends now (S4). */
    static Departure ofRecovery(NamespaceState state, Node node, long newEpoch, Instant now) {
        Instant since = isServing(node) ? now : node.statusSince();
        NodeDetails details = node.details();
        Software software = Software.of(details, state.bootstrap());
        return new Departure(Kind.STOPPED, newEpoch, since, now, true, details.address(), software, "", 0);
    }

    private static boolean isServing(Node node) {
        return node.status() == NodeStatus.ACTIVE && !node.role().isUnready();
    }

    /**
     * Returns whether the cluster waits for this node until it is a member again, or an operator retires it. A reset
     * may be a mistake, so the members that it has stopped are missing until another cluster begins to form.
     */
    public boolean isMissingFrom(Bootstrap bootstrap) {
        return (hasDisk || (kind == Kind.RESET && bootstrap.isOpen())) && epoch == bootstrap.epoch();
    }

    /** Returns whether the node's session is the restart after this crash, rather than a later use of its ID. */
    public boolean isFailureBefore(Node node) {
        return kind.isCrash()
                && (!hasDisk || epoch == node.epoch())
                && endedAt.plus(MIN_STABLE_RUN).isAfter(node.joinedAt());
    }

    /**
     * Returns until when the node's present session counts as part of a restart loop, or empty if there is no loop. The
     * session must last twice the average time between the crashes, so that a short burst is soon forgotten.
     */
    public Optional<Instant> restartLoopEnd(Node node) {
        if (crashes < CRASHES_PER_RESTART_LOOP || !isFailureBefore(node)) {
            return Optional.empty();
        }
        Duration period = Duration.between(since, endedAt).dividedBy(crashes - 1);
        return Optional.of(node.joinedAt().plus(Comparators.min(period.multipliedBy(2), MIN_STABLE_RUN)));
    }

    /** Returns the record of a stopped member whose cluster forms again in a new epoch (S4). */
    Departure recoveringIn(long newEpoch) {
        return new Departure(Kind.STOPPED, newEpoch, since, endedAt, true, address, software, "", 0);
    }

    int estimatedBytes() {
        return OVERHEAD_BYTES + address.length() + Character.BYTES * failure.length();
    }
}
