package io.rollcall.server.tenant.run;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.Departure;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.SessionEnd;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives a namespace's runs from its committed changes. A run begins with its epoch's grant, and ends when its last
 * member has gone, or with the epoch. It continues if a member returns in the same epoch. The work for one change does
 * not depend on the number of nodes, unless it changes the bootstrap or is a run's first failure. Performs no I/O and
 * reads no clock. Thread-safe.
 */
final class RunTracker {
    private final Supplier<Stream<Session>> unreachable;
    private final BiConsumer<Run, Instant> onChange;
    private NamespaceState state;

    /** The run of the current epoch as it was last reported, or null. */
    private @Nullable Run reported;

    /** The live members of the current epoch, including the holder of its grant. */
    private int members;

    /** The live nodes that have become ready in the current run, including those that are not leader-eligible. */
    private int ready;

    private int mostReady;
    private Instant launch = Instant.MAX;
    private Run.@Nullable Failure firstFailure;

    /**
     * The sessions that had lost their gateway when the first failure was reported. The peers of a killed node report
     * their errors long before its lease expires, but it is still the first cause.
     */
    private final Set<Session> unreachableAtFailure = new HashSet<>();

    /** When a member last ended its session in order or with a report. */
    private Instant lastReport = Instant.MIN;

    private Ending lastEnding = new Ending(Instant.MIN, false);

    /** When a member's session ended, and whether the run is lost if that member was its last. */
    private record Ending(Instant time, boolean losesRun) {}

    /**
     * @param stored the latest run that is known already, or null
     * @param unreachable returns the sessions that are suspected, or whose heartbeat streams have broken
     * @param onChange receives a run whenever it has changed, and the time at which its oldest known member registered
     */
    RunTracker(
            NamespaceState state,
            @Nullable Run stored,
            Supplier<Stream<Session>> unreachable,
            BiConsumer<Run, Instant> onChange) {
        this.state = state;
        this.unreachable = unreachable;
        this.onChange = onChange;
        recount();
        if (stored != null) {
            boolean isCurrent = stored.epoch() == state.bootstrap().epoch();
            Run known = isCurrent && members > 0 ? stored : stored.asOver();
            if (!known.equals(stored)) {
                onChange.accept(known, Instant.MIN);
            }
            if (isCurrent) {
                reported = known;
                mostReady = Math.max(mostReady, known.nodes());
                firstFailure = known.failure();
            }
        }
        state.liveNodes()
                .filter(this::isMember)
                .map(Node::joinedAt)
                .min(Comparator.naturalOrder())
                .ifPresent(this::reportRunning);
    }

    synchronized void committed(NamespaceState after, List<LogEntry> entries, Instant now) {
        for (LogEntry entry : entries) {
            switch (entry.change()) {
                case Change.NodeChanged it -> applyToNode(it.node().id(), it, now);
                case Change.NodeRemoved it -> applyToNode(it.node(), it, now);
                case Change.BootstrapChanged it -> applyToBootstrap(it, now);
                case Change.LeaderChanged _ -> {}
            }
        }
        state = after;
    }

    private void applyToBootstrap(Change.BootstrapChanged change, Instant now) {
        if (change.bootstrap().epoch() != state.bootstrap().epoch()) {
            if (members > 0) {
                report(now, new Ending(now, true), change.revision());
            }
            reported = null;
            mostReady = 0;
            launch = Instant.MAX;
            firstFailure = null;
            unreachableAtFailure.clear();
            lastReport = Instant.MIN;
        }
        state = change.applyTo(state);
        recount();
        reportRunning(now);
    }

    private void applyToNode(NodeId id, Change change, Instant now) {
        Node before = state.live(id).orElse(null);
        boolean wasRunning = members > 0;
        if (before != null) {
            change.ended()
                    .filter(end -> wasRunning
                            && end.incarnation().equals(before.session().incarnation()))
                    .ifPresent(end -> noteEnd(before, end, now));
            count(before, -1);
        }
        state = change.applyTo(state);
        state.live(id).ifPresent(node -> {
            count(node, 1);
            if (node.status() == NodeStatus.ACTIVE) {
                unreachableAtFailure.remove(node.session());
            }
        });
        if (wasRunning && members == 0) {
            report(now, lastEnding, state.revision());
        }
        reportRunning(now);
    }

    private void noteEnd(Node node, SessionEnd end, Instant now) {
        Run.Failure failure = failureOf(node, end, now);
        if (failure != null) {
            noteFailure(node.session(), failure);
        }
        if (!isMember(node)) {
            return;
        }
        if (!isUnreported(failure)) {
            lastReport = now;
        }
        // A member's death is noticed up to a node timeout late, so it may not have outlived those that left meanwhile.
        boolean hasVanished = isUnreported(firstFailure)
                && lastReport.isBefore(now.minus(node.timing().nodeTimeout()));
        Instant time = node.status() == NodeStatus.SUSPECTED && failure != null ? node.statusSince() : now;
        lastEnding =
                new Ending(Comparators.max(time, lastReport), hasVanished || end.reason() == SessionEnd.Reason.RESET);
    }

    private void noteFailure(Session session, Run.Failure failure) {
        if (firstFailure == null) {
            firstFailure = failure;
            if (!isUnreported(failure)) {
                unreachable.get().forEach(unreachableAtFailure::add);
            }
        } else if (isUnreported(failure) && unreachableAtFailure.contains(session)) {
            firstFailure = new Run.Failure(failure.node(), failure.cause(), "", firstFailure.time());
            unreachableAtFailure.clear();
        }
    }

    private static boolean isUnreported(Run.@Nullable Failure failure) {
        return failure != null && failure.cause() != Run.Cause.REPORTED;
    }

    private Run.@Nullable Failure failureOf(Node node, SessionEnd end, Instant now) {
        Departure departure = end.departure();
        // The end of a session may only carry over the departure of an earlier one.
        if (departure == null
                || !isInRun(node)
                || state.endedSessions().departureOf(node.id()).equals(Optional.of(departure))) {
            return null;
        }
        int id = node.id().value();
        if (departure.kind() == Departure.Kind.FAILED) {
            return new Run.Failure(id, Run.Cause.REPORTED, departure.failure(), now);
        }
        // A joining node without the name of a run may only have been waiting for the next epoch.
        boolean isOnlyWaiting =
                node.role().isJoining() && !isMember(node) && node.details().run() == null;
        if (departure.kind() != Departure.Kind.SILENT || isOnlyWaiting) {
            return null;
        } else if (end.reason() == SessionEnd.Reason.REPLACED) {
            return new Run.Failure(id, Run.Cause.RESTARTED, "", now);
        }
        boolean wasKilled = end.expiredMember() != null && end.expiredMember().hasExited();
        return new Run.Failure(id, wasKilled ? Run.Cause.KILLED : Run.Cause.SILENT, "", now);
    }

    private void recount() {
        members = 0;
        ready = 0;
        state.liveNodes().forEach(node -> count(node, 1));
    }

    private void count(Node node, int change) {
        if (isMember(node)) {
            members += change;
            launch = Comparators.min(launch, node.joinedAt());
        }
        ready += isInRun(node) && !node.role().isJoining() ? change : 0;
        mostReady = Math.max(mostReady, ready);
    }

    private boolean isMember(Node node) {
        return (isInRun(node) && node.role().isMember())
                || node.session().equals(state.bootstrap().bootstrapNode());
    }

    private boolean isInRun(Node node) {
        Bootstrap bootstrap = state.bootstrap();
        return bootstrap.isInitiated()
                && node.epoch() == bootstrap.epoch()
                && Objects.equals(node.details().run(), bootstrap.run());
    }

    private void reportRunning(Instant now) {
        boolean isKnown = reported != null
                && reported.outcome() == Run.Outcome.RUNNING
                && reported.nodes() == mostReady
                && Objects.equals(reported.failure(), firstFailure);
        if (members > 0 && !isKnown) {
            report(now, null, state.revision());
        }
    }

    /** @param ending null while the run continues */
    private void report(Instant now, @Nullable Ending ending, long revision) {
        Instant start = reported == null ? now : reported.start();
        reported = new Run(
                state.bootstrap().epoch(),
                state.bootstrap().run(),
                start,
                ending == null ? null : Comparators.max(start, ending.time()),
                mostReady,
                firstFailure,
                ending != null && ending.losesRun(),
                revision);
        onChange.accept(reported, launch);
    }
}
