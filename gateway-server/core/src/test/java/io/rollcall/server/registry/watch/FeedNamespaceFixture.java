package io.rollcall.server.registry.watch;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.Draft;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RemoveNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A fake namespace. A test creates changes one at a time and publishes them to a {@link Feed}. */
final class FeedNamespaceFixture {
    static final NamespaceName NAME = new NamespaceName("alpha");
    /** The approximate size in bytes of one change in these tests. */
    static final int CHANGE_BYTES = 256 + 56 + 8;

    private static final int NODES = 7;

    private final Feed feed;
    private NamespaceState state = NamespaceState.empty(Instant.EPOCH);
    private final List<LogEntry> uncommitted = new ArrayList<>();
    private final List<LogEntry> committed = new ArrayList<>();

    FeedNamespaceFixture(Feed feed) {
        this.feed = feed;
        feed.begin(NAME, state, List.of());
    }

    NamespaceState state() {
        return state;
    }

    long revision() {
        return state.revision();
    }

    /** Commits the given number of node changes, cycling through seven node ids. */
    FeedNamespaceFixture change(int times) {
        for (int i = 0; i < times; i++) {
            node((int) (state.revision() % NODES) + 1);
            commit();
        }
        return this;
    }

    FeedNamespaceFixture node(int id) {
        Session session = new Session(NodeId.of(id), new Incarnation(id, false));
        NodeDetails details = new NodeDetails("10.0.0." + id, 5000, List.of(), Map.of());
        return add(new Change.NodeChanged(
                new Node(
                        session,
                        details,
                        NodeStatus.ACTIVE,
                        Instant.EPOCH,
                        state.bootstrap().epoch(),
                        Instant.EPOCH,
                        state.revision() + 1,
                        NodeRole.MEMBER,
                        TestSettings.TIMING),
                Optional.empty()));
    }

    FeedNamespaceFixture raiseEpoch() {
        return add(new Change.BootstrapChanged(
                state.revision() + 1, new Bootstrap(state.bootstrap().epoch() + 1, null, false, false, null)));
    }

    FeedNamespaceFixture changeLeader() {
        return add(new Change.LeaderChanged(state.revision() + 1, state.leader()));
    }

    FeedNamespaceFixture remove(int id, RemoveNode.Kind kind) {
        Draft draft = new Draft(state);
        new RemoveNode(NodeId.of(id), id, kind, "", Instant.EPOCH).decide(draft);
        draft.entries().forEach(entry -> add(entry.change()));
        return this;
    }

    /** Simulates a bug by advancing the revision without publishing the change. */
    FeedNamespaceFixture skipRevision() {
        node(1).uncommitted.clear();
        return this;
    }

    private FeedNamespaceFixture add(Change change) {
        state = change.applyTo(state);
        uncommitted.add(new LogEntry(change, state.bootstrap().epoch()));
        return this;
    }

    /** Publishes the pending changes as one batch. */
    void commit() {
        feed.committed(NAME, state, List.copyOf(uncommitted));
        committed.addAll(uncommitted);
        uncommitted.clear();
    }

    /**
     * Simulates a gateway restart. Initializes {@code target} with this namespace's state and a history that contains
     * only the last {@code retained} changes.
     */
    void restoreInto(Feed target, int retained) {
        target.begin(NAME, state, committed.subList(committed.size() - retained, committed.size()));
    }
}
