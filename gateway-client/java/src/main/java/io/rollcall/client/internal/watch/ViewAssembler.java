package io.rollcall.client.internal.watch;

import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.v1.BootstrapState;
import io.rollcall.v1.LeaderState;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link ClusterView} from the messages of a watch stream, and detects missing messages. While a new snapshot
 * is being received, the previous view remains available. Only the watch's thread may use this class, except that any
 * thread may call {@link #view} and {@link #unfilteredView}.
 */
public final class ViewAssembler {

    /**
     * Thrown when a message in the watch stream is missing or out of sequence. The watch then requests a new snapshot.
     */
    public static final class GapException extends RuntimeException {
        GapException(String message) {
            super(message, null, false, false);
        }
    }

    private final Predicate<Node> isVisible;
    private volatile @Nullable ClusterView view;
    private volatile @Nullable ClusterView unfilteredView;

    private NodeMap allNodes = NodeMap.from(new TreeMap<>());
    /** The nodes that pass the filter. While all nodes pass, this map shares its memory with {@link #allNodes}. */
    private NodeMap visibleNodes = allNodes;

    private LeaderState leader = LeaderState.getDefaultInstance();
    private BootstrapState bootstrap = BootstrapState.getDefaultInstance();
    /**
     * A snapshot may arrive in several parts. This map collects the nodes received so far, and is null if no snapshot
     * is in progress.
     */
    private @Nullable SortedMap<Integer, Node> parts;

    private @Nullable Revision partsRevision;
    /** Whether the next message on this stream must be a snapshot. */
    private boolean awaitsSnapshot;

    /** @param isVisible decides which nodes {@link #view} contains. It is called once for each received node. */
    public ViewAssembler(Predicate<Node> isVisible) {
        this.isVisible = isVisible;
    }

    public @Nullable ClusterView view() {
        return view;
    }

    @Nullable
    ClusterView unfilteredView() {
        return unfilteredView;
    }

    /**
     * Prepares for a new stream, and returns the request that opens it. If there is a current view and
     * {@code canResume} is true, the request resumes from the view's revision. In all other cases, the request asks for
     * a snapshot.
     */
    public WatchNodesRequest begin(boolean canResume) {
        parts = null;
        partsRevision = null;
        ClusterView current = view;
        awaitsSnapshot = current == null || !canResume;
        WatchNodesRequest.Builder request = WatchNodesRequest.newBuilder();
        if (current != null && canResume) {
            request.setAfterRevision(current.revision().number())
                    .setRegistryId(current.revision().registryId())
                    .setBranch(current.revision().branch());
        }
        return request.build();
    }

    /**
     * Applies a message to the view.
     *
     * @throws GapException if an earlier message is missing, in which case the view is unchanged, and the next stream
     *     must begin with a snapshot
     */
    public void apply(WatchNodesResponse message) {
        Revision revision = Replies.revision(message);
        switch (message.getEventCase()) {
            case RESYNC -> {
                awaitsSnapshot = true;
                parts = null;
            }
            case SNAPSHOT -> applySnapshotPart(message.getSnapshot(), revision);
            case CHANGES -> applyChanges(message.getChanges().getChangesList(), revision);
            case PROGRESS -> checkProgress(revision);
            case EVENT_NOT_SET -> throw new GapException("received an unknown kind of message");
        }
    }

    private void applySnapshotPart(WatchSnapshot part, Revision revision) {
        if (!awaitsSnapshot) {
            throw new GapException("received an unexpected snapshot with no resync message before it");
        }
        SortedMap<Integer, Node> nodes = parts;
        if (nodes == null) {
            nodes = new TreeMap<>();
            parts = nodes;
            partsRevision = revision;
        } else if (!revision.equals(partsRevision)) {
            throw new GapException(
                    "the snapshot parts have different revisions: " + partsRevision + " and " + revision);
        }
        for (NodeInfo node : part.getNodesList()) {
            nodes.put(node.getNodeId(), Replies.node(node));
        }
        if (part.getComplete()) {
            parts = null;
            awaitsSnapshot = false;
            leader = part.getLeader();
            bootstrap = part.getBootstrap();
            allNodes = NodeMap.from(nodes);
            visibleNodes = allNodes.filter(isVisible);
            publish(revision);
        }
    }

    private void applyChanges(List<WatchChange> messages, Revision revision) {
        checkSequence(messages, revision);
        for (WatchChange message : messages) {
            switch (message.getChangeCase()) {
                case NODE -> put(Replies.node(message.getNode()));
                case REMOVED_NODE_ID -> remove(message.getRemovedNodeId());
                case LEADER -> leader = message.getLeader();
                case BOOTSTRAP -> bootstrap = message.getBootstrap();
                case CHANGE_NOT_SET -> {} // A newer gateway's other kinds of changes only advance the revision.
            }
        }
        publish(revision);
    }

    private void put(Node node) {
        boolean wereAllVisible = areAllVisible();
        allNodes = allNodes.with(node);
        if (isVisible.test(node)) {
            visibleNodes = wereAllVisible ? allNodes : visibleNodes.with(node);
        } else {
            visibleNodes = visibleNodes.without(node.id());
        }
    }

    private void remove(int id) {
        boolean wereAllVisible = areAllVisible();
        allNodes = allNodes.without(id);
        visibleNodes = wereAllVisible ? allNodes : visibleNodes.without(id);
    }

    private boolean areAllVisible() {
        return visibleNodes.size() == allNodes.size();
    }

    private void checkSequence(List<WatchChange> messages, Revision revision) {
        ClusterView before = requireView();
        long last = before.revision().number();
        for (WatchChange message : messages) {
            if (message.getRevision() != ++last) {
                throw new GapException(
                        "received a change at revision " + message.getRevision() + " (expected: " + last + ")");
            }
        }
        if (messages.isEmpty()
                || revision.number() != last
                || !revision.registryId().equals(before.revision().registryId())) {
            throw new GapException("the last change in a response has revision " + last
                    + ", but the response itself reports revision " + revision);
        }
    }

    private void publish(Revision revision) {
        ClusterView whole = viewOf(allNodes, leader.hasLeaderId(), revision);
        unfilteredView = whole;
        if (areAllVisible()) {
            view = whole;
        } else {
            boolean isLeaderHidden = whole.leader().isPresent() && !visibleNodes.containsKey(leader.getLeaderId());
            view = viewOf(visibleNodes, leader.hasLeaderId() && !isLeaderHidden, revision);
        }
    }

    private ClusterView viewOf(NodeMap nodes, boolean hasLeader, Revision revision) {
        return new ClusterView(
                nodes,
                hasLeader ? OptionalInt.of(leader.getLeaderId()) : OptionalInt.empty(),
                leader.getTerm(),
                leader.hasConflict() ? Optional.of(Replies.conflict(leader.getConflict())) : Optional.empty(),
                bootstrap.getEpoch(),
                bootstrap.hasBootstrapNodeId() ? OptionalInt.of(bootstrap.getBootstrapNodeId()) : OptionalInt.empty(),
                bootstrap.getConfirmed(),
                revision,
                Replies.ifSet(bootstrap.getRun()));
    }

    private void checkProgress(Revision revision) {
        Revision expected = requireView().revision();
        // Do not compare the branches at revision 0, where the namespace is still empty. No gateway has written that
        // revision, so each gateway reports its own branch for it, although the state is the same.
        boolean isSameBranch = revision.number() == 0
                || revision.branch() == expected.branch()
                || revision.branch() == 0
                || expected.branch() == 0;
        if (revision.number() != expected.number()
                || !revision.registryId().equals(expected.registryId())
                || !isSameBranch) {
            throw new GapException("the gateway reports that the watch has reached revision " + revision
                    + ", but this client is at revision " + expected);
        }
    }

    private ClusterView requireView() {
        ClusterView current = view;
        if (current == null || awaitsSnapshot) {
            throw new GapException("expected a snapshot, but received a different message");
        }
        return current;
    }
}
