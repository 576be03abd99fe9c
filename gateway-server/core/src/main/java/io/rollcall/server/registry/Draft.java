package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects the uncommitted changes of one command. A draft holds the log entries added so far, which have consecutive
 * revisions, and the namespace state that results from those entries. The draft is discarded if the command is refused.
 * Not thread-safe.
 */
public final class Draft {
    private NamespaceState state;
    private final List<LogEntry> entries = new ArrayList<>(3);

    public Draft(NamespaceState state) {
        this.state = state;
    }

    public NamespaceState state() {
        return state;
    }

    public List<LogEntry> entries() {
        return entries;
    }

    /** Returns the entries as they are stored, with their cause and time. */
    public List<LogEntry> entries(ChangeCause cause, Instant now) {
        Instant time = now.truncatedTo(ChronoUnit.MILLIS);
        return entries.stream()
                .map(entry -> new LogEntry(entry.change(), entry.epoch(), cause, time))
                .toList();
    }

    void put(Node node) {
        put(node, Optional.empty());
    }

    private void put(Node node, Optional<SessionEnd> ended) {
        add(new Change.NodeChanged(node.at(nextRevision()), ended));
    }

    void drop(NodeId node, Optional<SessionEnd> ended) {
        add(new Change.NodeRemoved(nextRevision(), node, ended));
    }

    void set(LeaderRegister leader) {
        if (!leader.equals(state.leader())) {
            add(new Change.LeaderChanged(nextRevision(), leader));
        }
    }

    /** Changes the bootstrap state. A new epoch has no leader, and its terms start over. */
    void set(Bootstrap bootstrap, Instant now) {
        boolean isNewEpoch = bootstrap.epoch() != state.bootstrap().epoch();
        if (!bootstrap.equals(state.bootstrap())) {
            add(new Change.BootstrapChanged(nextRevision(), bootstrap));
        }
        if (isNewEpoch) {
            clearLeader(now);
        }
    }

    void clearLeader(Instant now) {
        if (state.leader().term() != 0 || state.leader().leader() != null) {
            set(LeaderRegister.empty(now));
        }
    }

    /** Adds a node to the node list. If its ID has another live session, that session ends as replaced. */
    void register(Node node, Instant now) {
        Optional<Node> live = state.live(node.id());
        Optional<Node> replaced = live.filter(it -> !it.session().equals(node.session()));
        Optional<SessionEnd> ended = replaced.flatMap(previous -> replace(previous, node, now));
        Optional<Departure> last = replaced.isPresent()
                ? ended.map(SessionEnd::departure)
                : state.endedSessions().departureOf(node.id());
        Optional<Lapses> lapses = live.isPresent() && replaced.isEmpty()
                ? live.map(Node::lapses)
                : last.filter(crash -> crash.isFailureBefore(node)).map(Departure::lapses);
        put(node.continuing(lapses.orElse(null)), ended);
        replaced.ifPresent(previous -> vacateLeaderOf(previous, now));
    }

    /**
     * A replaced process may only be paused, or may have left a server behind. If the joining node can look that process
     * up, it must do so before it starts a new cluster (B4).
     */
    private Optional<SessionEnd> replace(Node previous, Node node, Instant now) {
        SessionEnd.Reason reason = SessionEnd.Reason.REPLACED;
        boolean mustCheck = node.canCheck(previous.details().process());
        return end(previous, reason, mustCheck, Departure.ofInterruption(state, previous, reason, now));
    }

    /** Removes a live node at its own or an operator's request. */
    void remove(Node node, Departure.Kind kind, Instant now) {
        drop(node, end(node, SessionEnd.Reason.REMOVED, false, Departure.of(state, node, kind, "", now)), now);
    }

    /**
     * Removes a live node whose access was revoked, so that its cluster no longer expects it. The node's process may
     * still be running. A member is therefore recorded as an {@link ExpiredMember}, and waiting nodes must find it
     * unreachable before they can start a new cluster (B4).
     */
    void lockOut(Node node, Instant now) {
        drop(node, end(node, SessionEnd.Reason.REVOKED, true, null), now);
    }

    private void drop(Node node, Optional<SessionEnd> ended, Instant now) {
        endSession(node, () -> drop(node.id(), ended), now);
    }

    /** Marks a live node as failed because its lease has expired. */
    void expire(Node node, @Nullable Instant lastSeen, Instant now) {
        Departure departure = Departure.of(state, node, Departure.Kind.SILENT, "", now);
        markFailed(node, node.silence(lastSeen, false), end(node, SessionEnd.Reason.EXPIRED, true, departure), now);
    }

    /**
     * Marks a live node as failed at its own request. Unlike an expired member, the node is known to have stopped, so
     * waiting nodes do not have to probe it before they start the next epoch (B4).
     */
    void fail(Node node, String failure, Instant now) {
        Departure departure = Departure.of(state, node, Departure.Kind.FAILED, failure, now);
        markFailed(node, new Silence(now, false), end(node, SessionEnd.Reason.REMOVED, false, departure), now);
    }

    /** Ends the session of a node whose process is exiting. Its server may outlive it, so a member must be probed (B4). */
    void exit(Node node, String failure, Instant now) {
        Departure.Kind kind = failure.isEmpty() ? Departure.Kind.STOPPED : Departure.Kind.FAILED;
        Optional<SessionEnd> ended =
                endOfProcess(node, SessionEnd.Reason.REMOVED, Departure.of(state, node, kind, failure, now));
        if (failure.isEmpty()) {
            drop(node, ended, now);
        } else {
            markFailed(node, new Silence(now, false), ended, now);
        }
    }

    /** Like {@link #expire}, for a node whose process is known to have ended. */
    void kill(Node node, Instant now) {
        Departure departure = Departure.of(state, node, Departure.Kind.SILENT, "", now);
        markFailed(node, node.silence(null, true), endOfProcess(node, SessionEnd.Reason.EXPIRED, departure), now);
    }

    private Optional<SessionEnd> endOfProcess(Node node, SessionEnd.Reason reason, @Nullable Departure departure) {
        return end(node, reason, false, departure)
                .map(end -> node.role().isMember()
                        ? end.withMember(ExpiredMember.of(node).afterExit())
                        : end);
    }

    /**
     * Records the exit of a member whose session has already ended. Nobody waits for its process or its return any
     * longer, but it must still be probed, and its departure stays as it is (B4).
     */
    void exitLate(NodeId id, long incarnationNumber) {
        ExpiredMember.find(state, id, incarnationNumber)
                .filter(member -> !member.hasExited())
                .ifPresent(member -> replaceExpiredMember(id, member.afterExit()));
    }

    /** Replaces or deletes what is known about an expired member, and leaves its ID's entry in the node list as it is. */
    void replaceExpiredMember(NodeId id, @Nullable ExpiredMember member) {
        Optional<SessionEnd> last =
                Optional.of(state.endedSessions().of(id).getFirst().withMember(member));
        state.node(id).ifPresentOrElse(node -> put(node, last), () -> drop(id, last));
    }

    private void markFailed(Node node, Silence silence, Optional<SessionEnd> ended, Instant now) {
        endSession(node, () -> put(node.with(NodeStatus.FAILED, now).with(silence), ended), now);
    }

    /**
     * Removes a node that holds no lease from the node list and from the cluster's missing members, so that the
     * cluster's health no longer depends on it (H1).
     */
    void retire(NodeId id) {
        if (state.endedSessions()
                .departureOf(id)
                .filter(it -> it.kind() != Departure.Kind.RETIRED)
                .isPresent()) {
            replaceDeparture(id, null);
        } else if (state.node(id).isPresent()) {
            drop(id, Optional.empty());
        }
    }

    /**
     * Records that a member is expected to rejoin its cluster after a recovery (H1). The recovery forms the cluster
     * again in a new epoch, whose number is {@code epoch}.
     *
     * <p>If the member still has a session, this method ends it. Otherwise the session would end later, when its epoch
     * is already over, and the member would not be recorded as missing from the new cluster.
     */
    void expectIn(long epoch, NodeId member, Instant now) {
        Node node = state.live(member).orElse(null);
        if (node == null) {
            Departure last = state.endedSessions().departureOf(member).orElseThrow();
            replaceDeparture(member, last.recoveringIn(epoch));
        } else {
            drop(member, end(node, SessionEnd.Reason.RESET, false, Departure.ofRecovery(state, node, epoch, now)));
            vacateLeaderOf(node, now);
        }
    }

    /**
     * Replaces the {@link Departure} of a node that holds no lease. The change is logged as a removal of the node, so
     * watchers see a removal even if the node was no longer listed.
     */
    private void replaceDeparture(NodeId id, @Nullable Departure departure) {
        SessionEnd last = state.endedSessions().of(id).getFirst();
        drop(id, Optional.of(last.with(departure)));
    }

    /**
     * Ends a node's session. If the node holds the bootstrap grant and has not reported ready yet, this method also
     * opens the next epoch, so that a waiting node can receive a new grant (B3).
     *
     * @param nodeChange adds the log entry that removes the node or marks it as failed. It is a callback because this
     *     method may first have to call {@link #removeLegacyNodes}, whose changes must not come between that entry and
     *     the change of the epoch
     */
    private void endSession(Node node, Runnable nodeChange, Instant now) {
        boolean endsEpoch = state.joiningBootstrapNode().filter(node::equals).isPresent();
        if (endsEpoch) {
            removeLegacyNodes(now);
        }
        nodeChange.run();
        vacateLeaderOf(node, now);
        if (endsEpoch) {
            set(state.bootstrap().next(), now);
        }
    }

    /** Makes the cluster of a later epoch the current one, although none of its members has registered yet (B7). */
    void adopt(LaterEpoch later, Instant now) {
        removeLegacyNodes(now);
        set(state.bootstrap().adopted(later.number(), later.run()), now);
    }

    void openNextEpoch(Instant now) {
        removeLegacyNodes(now);
        set(state.bootstrap().next(), now);
    }

    /**
     * Ends the sessions of the leader-eligible legacy clients, because the epoch is about to change. Other clients
     * notice the higher epoch and register again (B5), but a legacy client does so only after its session has ended.
     *
     * <p>Call this method before the command's other changes. A command may change a node and then, as a consequence,
     * change the epoch, and those two changes must be committed together. However, a large command is split into
     * several commits, and any node change can start a new commit. Removing legacy clients between the two changes
     * could therefore separate them.
     */
    void removeLegacyNodes(Instant now) {
        List<Node> legacyNodes = state.liveNodes()
                .filter(node -> node.isLegacy() && node.role().isLeaderEligible())
                .toList();
        legacyNodes.forEach(node -> reset(node, now));
    }

    /** Removes a live node in a way that makes its client register again. */
    void reset(Node node, Instant now) {
        SessionEnd.Reason reason = SessionEnd.Reason.RESET;
        drop(node.id(), end(node, reason, false, Departure.ofInterruption(state, node, reason, now)));
        vacateLeaderOf(node, now);
    }

    /**
     * Removes a node that was joining at the time of a backup, in a way that makes its client register again. It may
     * have become a member since, so waiting nodes must probe it (B4).
     */
    void forgetSession(Node node) {
        boolean mayBeMember =
                node.role().isLeaderEligible() && state.bootstrap().confirmed();
        SessionEnd end = new SessionEnd(
                node.session().incarnation(),
                SessionEnd.Reason.EXPIRED,
                ExpiredMember.find(state, node.id()).orElse(mayBeMember ? ExpiredMember.of(node) : null),
                state.endedSessions().departureOf(node.id()).orElse(null),
                state.hasEverBeenMember(node.id()));
        drop(node.id(), Optional.of(end));
    }

    private Optional<SessionEnd> end(
            Node node, SessionEnd.Reason reason, boolean mayBeRunning, @Nullable Departure departure) {
        ExpiredMember expired = mayBeRunning && node.role().isMember()
                ? ExpiredMember.of(node)
                : ExpiredMember.find(state, node.id()).orElse(null);
        return Optional.of(new SessionEnd(
                node.session().incarnation(), reason, expired, departure, state.hasEverBeenMember(node.id())));
    }

    /** Clears the recorded leader if it is this node's current session (L3). */
    void vacateLeaderOf(Node node, Instant now) {
        if (node.session().equals(state.leader().leader())) {
            set(state.leader().vacated(now));
        }
    }

    /** Replaces the state with an empty one for {@link EraseNamespace}. Adds no log entry. */
    void erase(long revision, Branches branches, Instant now) {
        state = NamespaceState.empty(revision, branches.with(revision), now);
    }

    private long nextRevision() {
        return state.revision() + 1;
    }

    private void add(Change change) {
        state = change.applyTo(state);
        entries.add(new LogEntry(change, state.bootstrap().epoch()));
    }
}
