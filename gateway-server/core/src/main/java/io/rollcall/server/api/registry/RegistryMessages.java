package io.rollcall.server.api.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.ExpiredMember;
import io.rollcall.server.registry.FormerMember;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RequestEpoch;
import io.rollcall.server.registry.advice.EpochWaitAdvice;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.v1.BootstrapState;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.LeaderConflict;
import io.rollcall.v1.LeaderState;
import io.rollcall.v1.MemberProcess;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.ProbeTarget;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.RequestEpochResponse;
import io.rollcall.v1.WatchChange;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Converts the registry's state to protobuf messages. Thread-safe. */
public record RegistryMessages(Leases leases, Clock clock) {
    /**
     * How long an encoded message that contains a node's {@code last_seen} time may be cached. Guarantee D1 allows
     * {@code last_seen} to be up to one second out of date, and caching uses half of that allowance.
     */
    public static final long CACHE_TTL_NANOS = Duration.ofMillis(500).toNanos();

    private static final double NANOS_PER_SECOND = 1e9;

    Optional<NodeInfo> leader(NamespaceName namespace, NamespaceState state) {
        return state.leaderNode().map(node -> node(namespace, node));
    }

    static Optional<Integer> leaderId(NamespaceState state) {
        return state.leaderNode().map(Node::id).map(NodeId::value);
    }

    static Optional<LeaderConflict> conflict(LeaderRegister leader) {
        NodeId incumbent = leader.incumbent();
        return Optional.ofNullable(leader.conflict())
                .map(conflict -> LeaderConflict.newBuilder()
                        .setTerm(conflict.term())
                        .setLeaderId(incumbent == null ? 0 : incumbent.value())
                        .setClaimantId(conflict.claimant().value())
                        .setReportedBy(conflict.reporter().value())
                        .build());
    }

    /** Converts a namespace's leader, term and leader conflict, if there is one, to a protobuf message. */
    public LeaderState leader(LeaderRegister leader) {
        LeaderState.Builder state = LeaderState.newBuilder().setTerm(leader.term());
        idOf(leader.leader()).ifPresent(state::setLeaderId);
        conflict(leader).ifPresent(state::setConflict);
        return state.build();
    }

    /** Converts a namespace's bootstrap state. */
    public BootstrapState bootstrap(Bootstrap bootstrap) {
        BootstrapState.Builder state = BootstrapState.newBuilder()
                .setEpoch(bootstrap.epoch())
                .setConfirmed(bootstrap.confirmed())
                .setRun(Objects.requireNonNullElse(bootstrap.run(), ""));
        idOf(bootstrap.bootstrapNode()).ifPresent(state::setBootstrapNodeId);
        return state.build();
    }

    /**
     * Converts a change to the message that watchers receive. A changed node is described as it was at the change's
     * revision, except that its last-seen time is the current one.
     */
    public WatchChange change(NamespaceName namespace, Change change) {
        WatchChange.Builder message = WatchChange.newBuilder().setRevision(change.revision());
        switch (change) {
            case Change.NodeChanged it -> message.setNode(node(namespace, it.node()));
            case Change.NodeRemoved it -> message.setRemovedNodeId(it.node().value());
            case Change.LeaderChanged it -> message.setLeader(leader(it.leader()));
            case Change.BootstrapChanged it -> message.setBootstrap(bootstrap(it.bootstrap()));
        }
        return message.build();
    }

    RequestEpochResponse.Builder epochWait(NamespaceName namespace, RequestEpoch.Result result) {
        RequestEpochResponse.Builder response = RequestEpochResponse.newBuilder();
        result.toCheck()
                .forEach(member -> response.addToCheck(MemberProcess.newBuilder()
                        .setNodeId(member.session().node().value())
                        .setIncarnation(member.session().incarnation().number())
                        .setPid(member.process().pid())
                        .setStartTime(member.process().startTime())));
        result.remaining().ifPresent(wait -> {
            Instant now = clock.instant();
            Bootstrap bootstrap = result.state().bootstrap();
            Duration left = result.untilProbe();
            if (wait instanceof EpochWait.Lease(Node holder) && holder.status() == NodeStatus.SUSPECTED) {
                left = holder.timing()
                        .nodeTimeout()
                        .minus(Duration.between(leases.renewedAt(namespace, holder, now), now));
            } else if (wait instanceof EpochWait.Probes probes && left.isZero()) {
                response.setProbeId(probes.id());
                for (FormerMember member : probes.members()) {
                    boolean hasAccepted =
                            bootstrap.precautions().wasReached(member.stored().session());
                    response.addToProbe(probeTarget(member.stored()).setHasAccepted(hasAccepted));
                }
            }
            EpochWaitAdvice advice = new EpochWaitAdvice(wait, namespace, bootstrap, now);
            response.setWaitingFor(advice.waitingFor())
                    .setRemedy(advice.remedy())
                    .setTimeLeftMs(Math.max(0, left.toMillis()));
        });
        return response;
    }

    static ProbeTarget.Builder probeTarget(ExpiredMember member) {
        return ProbeTarget.newBuilder()
                .setNodeId(member.session().node().value())
                .setHost(member.host())
                .setPort(member.port())
                .setHasExited(member.hasExited())
                .setIncarnation(member.session().incarnation().number());
    }

    static OptionalInt idOf(@Nullable Session session) {
        return session == null
                ? OptionalInt.empty()
                : OptionalInt.of(session.node().value());
    }

    /** Converts a node to its protobuf message, including the node's current last-seen time. */
    public NodeInfo node(NamespaceName namespace, Node node) {
        return fields(node).setLastSeen(lastSeen(namespace, node)).build();
    }

    /**
     * Converts a node to its protobuf message without the last-seen time, so the result can be cached until the node
     * changes.
     */
    static NodeInfo withoutLastSeen(Node node) {
        return fields(node).build();
    }

    /** Returns the current last-seen time of the node, in seconds since the Unix epoch. */
    double lastSeen(NamespaceName namespace, Node node) {
        return seconds(leases.lastSeen(namespace, node, clock.instant()));
    }

    private static NodeInfo.Builder fields(Node node) {
        return NodeInfo.newBuilder()
                .setNodeId(node.id().value())
                .setIpAddress(node.details().host())
                .setPort(node.details().port())
                .addAllCapabilities(node.details().capabilities())
                .setStatus(node.status().wireName())
                .setJoinTimestamp(seconds(node.joinedAt()))
                .putAllMetadata(node.details().metadata())
                .setClientVersion(Objects.requireNonNullElse(node.details().clientVersion(), ""))
                .setRun(Objects.requireNonNullElse(node.details().run(), ""))
                .setIncarnation(node.session().incarnation().number())
                .setRevision(node.revision())
                .setJoining(node.role().isJoining())
                .setUnready(node.role().isUnready())
                .setLeaderIneligible(!node.role().isLeaderEligible())
                .setEpoch(node.epoch());
    }

    private static double seconds(Instant instant) {
        return instant.getEpochSecond() + instant.getNano() / NANOS_PER_SECOND;
    }

    /**
     * Returns the ID of the node that a GetNodes request wants omitted from the list, or {@link NodeId#NONE}. The
     * request can name that node in {@code excluded_node_id} or in the legacy field {@code requesting_node_id}. In the
     * legacy field, 0 means "no node", so only {@code excluded_node_id} can exclude node 0.
     */
    static int excludedId(GetNodesRequest request) {
        int requesting = (int) NodeFields.atLeast("requesting_node_id", request.getRequestingNodeId(), 0);
        if (!request.hasExcludedNodeId()) {
            return requesting == 0 ? NodeId.NONE : requesting;
        }
        int excluded = NodeFields.nodeId("excluded_node_id", request.getExcludedNodeId())
                .value();
        if (requesting != 0 && requesting != excluded) {
            throw Refusal.BAD_FIELD.because("excluded_node_id: " + excluded
                    + " (expected: the same as requesting_node_id, " + requesting + ")");
        }
        return excluded;
    }

    /**
     * Returns the node that a RemoveNode request names. An unset {@code node_id} reads as 0, so an operator who forgets
     * that field could remove node 0 by accident. To remove node 0, an operator must therefore also set
     * {@code explicit_node_id}. A node does not need that field, because it can remove only itself.
     */
    static NodeId removedId(RemoveNodeRequest request, boolean isOperator) {
        int id = request.getNodeId();
        if (request.hasExplicitNodeId() && request.getExplicitNodeId() != id) {
            throw Refusal.BAD_FIELD.because("explicit_node_id: " + request.getExplicitNodeId()
                    + " (expected: the same as node_id, " + id + ")");
        }
        if (isOperator && id == 0 && !request.hasExplicitNodeId()) {
            throw Refusal.BAD_FIELD.because(
                    "node_id: not set (expected: the id of the node to remove; for node 0, set explicit_node_id to 0)");
        }
        return NodeFields.nodeId("node_id", id);
    }

    /** Returns the incarnation number of each member in a field that reports the results of probes. */
    static Map<NodeId, Long> probed(String field, List<ProbeTarget> members) {
        NodeFields.requireProbed(field, members.size());
        Map<NodeId, Long> incarnations = new HashMap<>();
        members.forEach(
                member -> incarnations.put(NodeFields.nodeId(field, member.getNodeId()), member.getIncarnation()));
        return incarnations;
    }

    /** Returns the incarnation number of each member whose process has ended. */
    static Map<NodeId, Long> killed(List<MemberProcess> members) {
        NodeFields.requireProbed("killed", members.size());
        Map<NodeId, Long> incarnations = new LinkedHashMap<>();
        members.forEach(
                member -> incarnations.put(NodeFields.nodeId("killed", member.getNodeId()), member.getIncarnation()));
        return incarnations;
    }
}
