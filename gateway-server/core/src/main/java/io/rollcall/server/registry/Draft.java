package io.rollcall.server.registry;

import io.rollcall.server.leader.LeaderRegister;
import io.rollcall.server.namespace.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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

    void put(Node node) {
        add(new Change.NodeChanged(node.at(nextRevision()), Optional.empty()));
    }

    void put(Node node, SessionEnd ended) {
        add(new Change.NodeChanged(node.at(nextRevision()), Optional.of(ended)));
    }

    void drop(NodeId node, Optional<SessionEnd> ended) {
        add(new Change.NodeRemoved(nextRevision(), node, ended));
    }

    void set(LeaderRegister leader) {
        if (!leader.equals(state.leader())) {
            add(new Change.LeaderChanged(nextRevision(), leader));
        }
    }

    void set(Bootstrap bootstrap) {
        if (!bootstrap.equals(state.bootstrap())) {
            add(new Change.BootstrapChanged(nextRevision(), bootstrap));
        }
    }

    /**
     * If the given node is the namespace's leader, records that there is no leader. Called when that node's session
     * ends (L3).
     */
    void vacateLeaderOf(Node ended, Instant now) {
        if (ended.session().equals(state.leader().leader())) {
            set(state.leader().vacated(now));
        }
    }

    /** Replaces the state with an empty one, without a log entry. */
    void erase(long revision, Branches branches, Instant now) {
        state = NamespaceState.of(
                revision,
                Bootstrap.open(1),
                LeaderRegister.empty(now),
                NodeMap.empty(),
                EndedSessions.none(),
                branches.with(revision));
    }

    private long nextRevision() {
        return state.revision() + 1;
    }

    private void add(Change change) {
        state = change.applyTo(state);
        entries.add(new LogEntry(change, state.bootstrap().epoch()));
    }
}
