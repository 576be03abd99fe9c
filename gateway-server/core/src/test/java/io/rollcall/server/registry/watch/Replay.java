package io.rollcall.server.registry.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.v1.BootstrapState;
import io.rollcall.v1.LeaderState;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rebuilds a namespace's state from watch messages and verifies the watch contract (W1). Fails the test on a gap, a
 * duplicate, a decreasing epoch or an unexpected message. Ignores {@code last_seen}, which can change without a new
 * revision.
 */
public final class Replay {
    private final boolean recordsChanges;
    private final List<WatchChange> applied = new ArrayList<>();
    private final SortedMap<Integer, NodeInfo> parts = new TreeMap<>();
    private SortedMap<Integer, NodeInfo> nodes = new TreeMap<>();
    private LeaderState leader = LeaderState.getDefaultInstance();
    private BootstrapState bootstrap = BootstrapState.getDefaultInstance();
    private String registryId = "";
    private long branch;
    private long revision = -1;
    private long epoch;
    private boolean awaitsSnapshot = true;
    private int snapshots;
    private int resyncs;

    public Replay() {
        this(true);
    }

    /** @param recordsChanges whether to record every applied change */
    public Replay(boolean recordsChanges) {
        this.recordsChanges = recordsChanges;
    }

    /**
     * Returns a watch request that resumes after the current revision. If there is no state yet, returns a request for
     * a snapshot.
     */
    public WatchNodesRequest request() {
        awaitsSnapshot = revision < 0;
        parts.clear();
        return awaitsSnapshot
                ? WatchNodesRequest.getDefaultInstance()
                : WatchNodesRequest.newBuilder()
                        .setAfterRevision(revision)
                        .setRegistryId(registryId)
                        .setBranch(branch)
                        .build();
    }

    public synchronized void accept(WatchNodesResponse message) {
        assertThat(message.getEpoch()).as("epoch").isGreaterThanOrEqualTo(epoch);
        epoch = message.getEpoch();
        switch (message.getEventCase()) {
            case RESYNC -> {
                assertThat(message.getResync().getReason()).isNotEmpty();
                awaitsSnapshot = true;
                resyncs++;
            }
            case SNAPSHOT -> applySnapshotPart(message);
            case CHANGES -> {
                assertThat(awaitsSnapshot).as("waiting for a snapshot").isFalse();
                message.getChanges().getChangesList().forEach(this::apply);
            }
            case PROGRESS ->
                assertThat(awaitsSnapshot).as("waiting for a snapshot").isFalse();
            case EVENT_NOT_SET -> throw new AssertionError("the watch message contains no event");
        }
        if (!awaitsSnapshot) {
            assertThat(message.getRevision()).isEqualTo(revision);
        }
        registryId = message.getRegistryId();
        branch = message.getBranch();
        assertThat(branch).as("branch").isNotZero();
    }

    private void applySnapshotPart(WatchNodesResponse message) {
        assertThat(awaitsSnapshot).as("a snapshot was announced").isTrue();
        message.getSnapshot()
                .getNodesList()
                .forEach(node -> assertThat(parts.put(node.getNodeId(), withoutLastSeen(node)))
                        .isNull());
        if (message.getSnapshot().getComplete()) {
            nodes = new TreeMap<>(parts);
            leader = message.getSnapshot().getLeader();
            bootstrap = message.getSnapshot().getBootstrap();
            revision = message.getRevision();
            parts.clear();
            awaitsSnapshot = false;
            snapshots++;
        }
    }

    private void apply(WatchChange change) {
        assertThat(change.getRevision())
                .as("next revision, without a gap or duplicate")
                .isEqualTo(revision + 1);
        revision = change.getRevision();
        if (recordsChanges) {
            applied.add(withoutLastSeen(change));
        }
        switch (change.getChangeCase()) {
            case NODE -> nodes.put(change.getNode().getNodeId(), withoutLastSeen(change.getNode()));
            case REMOVED_NODE_ID ->
                assertThat(nodes.remove(change.getRemovedNodeId()))
                        .as("the removed node was listed")
                        .isNotNull();
            case LEADER -> leader = change.getLeader();
            case BOOTSTRAP -> bootstrap = change.getBootstrap();
            case CHANGE_NOT_SET -> throw new AssertionError("the watch change has no content");
        }
    }

    /** Returns the change with {@code last_seen} cleared. */
    public static WatchChange withoutLastSeen(WatchChange change) {
        return change.hasNode()
                ? change.toBuilder().setNode(withoutLastSeen(change.getNode())).build()
                : change;
    }

    public static NodeInfo withoutLastSeen(NodeInfo node) {
        return node.toBuilder().clearLastSeen().build();
    }

    public synchronized long revision() {
        return revision;
    }

    /** Returns all applied changes in order. */
    public synchronized List<WatchChange> applied() {
        return List.copyOf(applied);
    }

    /** Returns the rebuilt state: revision, nodes, leader and bootstrap state. */
    public synchronized List<Object> view() {
        return List.of(revision, List.copyOf(nodes.values()), leader, bootstrap);
    }

    public synchronized int snapshots() {
        return snapshots;
    }

    public synchronized int resyncs() {
        return resyncs;
    }
}
