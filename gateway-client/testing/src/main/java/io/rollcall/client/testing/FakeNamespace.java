package io.rollcall.client.testing;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.HealthCheckResponse;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.LeaderState;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.ProbeTarget;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.RemoveNodeResponse;
import io.rollcall.v1.ReportReadyRequest;
import io.rollcall.v1.ReportReadyResponse;
import io.rollcall.v1.RequestEpochRequest;
import io.rollcall.v1.RequestEpochResponse;
import io.rollcall.v1.SessionEnd;
import io.rollcall.v1.UpdateLeaderRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of the fake gateway's namespace. Guarded by {@code this}. */
final class FakeNamespace {
    private static final int NO_NODE = -1;

    private final TreeMap<Integer, NodeInfo> nodes = new TreeMap<>();
    private final Map<Long, SessionEnd> endedSessions = new HashMap<>();
    private final FakeFeed feed = new FakeFeed();
    private final Map<Integer, Integer> heartbeatCounts = new HashMap<>();
    private final List<RegisterNodeRequest> registerRequests = new ArrayList<>();
    private Duration heartbeatInterval = Duration.ofSeconds(30);
    private long stateAgeMillis;
    private int registry = 1;
    private long branch = 1;
    private @Nullable Snapshot snapshot;
    private long revision;
    private long term;
    private int leader = NO_NODE;
    private FakeBootstrap bootstrap = FakeBootstrap.open(1);
    private boolean bootstrapsWhenEmpty;
    /**
     * Whether watchers are notified of bootstrap grants and their confirmations. Only nodes that use the ready step
     * need these notifications, so the flag is false until the first such node registers. While it is false, each
     * registration is exactly one change, which lets tests predict revision numbers.
     */
    private boolean publishesGrants;

    private int leaderReportCount;

    /** A copy of the namespace's state that a test can restore later, to simulate a disk rollback. */
    private record Snapshot(
            Map<Integer, NodeInfo> nodes,
            Map<Long, SessionEnd> endedSessions,
            List<WatchNodesResponse> history,
            long revision,
            long term,
            int leader,
            FakeBootstrap bootstrap) {}

    synchronized void saveSnapshot() {
        snapshot = new Snapshot(
                new TreeMap<>(nodes), new HashMap<>(endedSessions), feed.history(), revision, term, leader, bootstrap);
    }

    synchronized void restoreSnapshot() {
        Snapshot saved = snapshot;
        if (saved == null) {
            throw new IllegalStateException("no snapshot was saved; call saveSnapshot() first");
        }
        branch++;
        restore(saved);
    }

    private void restore(Snapshot saved) {
        feed.breakAll();
        feed.restore(saved.history());
        nodes.clear();
        nodes.putAll(saved.nodes());
        endedSessions.clear();
        endedSessions.putAll(saved.endedSessions());
        revision = saved.revision();
        term = saved.term();
        leader = saved.leader();
        bootstrap = saved.bootstrap();
    }

    synchronized void heartbeatInterval(Duration interval) {
        heartbeatInterval = interval;
    }

    synchronized void bootstrapWhenEmpty() {
        bootstrapsWhenEmpty = true;
    }

    /** Ends a session, and opens the next epoch if that session held an unconfirmed grant (B3). */
    synchronized void endSession(int nodeId, SessionEnd reason) {
        NodeInfo node = drop(nodeId, reason);
        if (holdsUnconfirmedGrant(node)) {
            incrementEpoch();
        } else if (reason == SessionEnd.SESSION_END_EXPIRED && isMember(node)) {
            bootstrap = bootstrap.withExpired(Stream.concat(bootstrap.expired().stream(), Stream.of(node)));
        }
    }

    /**
     * Implements {@code RequestEpoch}, with which a waiting node requests a new cluster after all members are gone
     * (B4). There are two simplifications compared with a real gateway. The node is told to probe only the registered
     * port of each expired member, and an expired member is forgotten as soon as its node starts any new session.
     */
    synchronized RequestEpochResponse requestEpoch(RequestEpochRequest request) {
        RequestEpochResponse.Builder reply = RequestEpochResponse.newBuilder();
        if (isLive(request.getNodeId(), request.getIncarnation()) && mayBootstrapAgain()) {
            long left = heartbeatInterval.toMillis() * 10 - request.getConnectedMs();
            List<ProbeTarget> toProbe = bootstrap.expired().stream()
                    .filter(member -> nodes.values().stream()
                            .noneMatch(node -> node.getPort() == member.getPort()
                                    && node.getIpAddress().equals(member.getIpAddress())))
                    .map(member -> ProbeTarget.newBuilder()
                            .setNodeId(member.getNodeId())
                            .setHost(member.getIpAddress())
                            .setPort(member.getPort())
                            .build())
                    .toList();
            if (!bootstrap.expired().isEmpty() && left > 0) {
                reply.setTimeLeftMs(left);
            } else if (!toProbe.isEmpty() && request.getProbeId() != revision) {
                reply.addAllToProbe(toProbe).setProbeId(revision).setRemedy("to end the wait, call reset()");
            } else {
                incrementEpoch();
            }
        }
        return withRevision(reply).build();
    }

    private boolean holdsUnconfirmedGrant(NodeInfo node) {
        return !bootstrap.isConfirmed() && bootstrap.isHeldBy(node.getIncarnation());
    }

    private boolean mayBootstrapAgain() {
        return bootstrapsWhenEmpty
                && bootstrap.isConfirmed()
                && !bootstrap.hasDisks()
                && nodes.values().stream().noneMatch(this::isMember);
    }

    private boolean isMember(NodeInfo node) {
        return isEligible(node) && !node.getJoining();
    }

    private boolean isEligible(NodeInfo node) {
        return !node.getLeaderIneligible() && node.getEpoch() == bootstrap.epoch();
    }

    private NodeInfo drop(int nodeId, SessionEnd reason) {
        NodeInfo node = nodes.remove(nodeId);
        if (node == null) {
            throw new IllegalArgumentException("node " + nodeId + " is not registered");
        }
        endedSessions.put(node.getIncarnation(), reason);
        publish(WatchChange.newBuilder().setRemovedNodeId(nodeId));
        vacateLeaderOf(nodeId);
        return node;
    }

    private void vacateLeaderOf(int nodeId) {
        if (leader == nodeId) {
            leader = NO_NODE;
            publish(WatchChange.newBuilder().setLeader(leaderState()));
        }
    }

    synchronized void watch(WatchNodesRequest request, ServerCallStreamObserver<WatchNodesResponse> watcher) {
        WatchSnapshot empty = WatchSnapshot.newBuilder()
                .setLeader(leaderState())
                .setBootstrap(bootstrap.toMessage())
                .build();
        List<WatchSnapshot> parts = new ArrayList<>();
        nodes.values()
                .forEach(node -> parts.add(empty.toBuilder().addNodes(node).build()));
        parts.add(empty.toBuilder().setComplete(true).build());
        feed.watch(request, watcher, parts, header());
    }

    synchronized void stateAge(Duration age) {
        stateAgeMillis = age.toMillis();
        feed.sendProgress(header());
    }

    /** Runs the action under the lock that guards the feed. */
    synchronized void withFeed(Consumer<FakeFeed> action) {
        action.accept(feed);
    }

    private void publish(WatchChange.Builder change) {
        revision++;
        feed.add(change.setRevision(revision).build(), header());
    }

    private WatchNodesResponse header() {
        return withRevision(WatchNodesResponse.newBuilder())
                .setStateAgeMs(stateAgeMillis)
                .build();
    }

    /** Sets the fields that every type of reply has: the revision, the epoch, the registry ID and the branch. */
    private <B extends Message.Builder> B withRevision(B reply) {
        Map.of(
                        "revision",
                        revision,
                        "epoch",
                        bootstrap.epoch(),
                        "registry_id",
                        "registry-" + registry,
                        "branch",
                        branch)
                .forEach((name, value) ->
                        reply.setField(reply.getDescriptorForType().findFieldByName(name), value));
        return reply;
    }

    private LeaderState leaderState() {
        LeaderState.Builder state = LeaderState.newBuilder().setTerm(term);
        return (leader == NO_NODE ? state : state.setLeaderId(leader)).build();
    }

    private void setBootstrap(FakeBootstrap next) {
        FakeBootstrap before = bootstrap;
        bootstrap = next;
        if (next.epoch() != before.epoch() || (publishesGrants && !next.equals(before))) {
            publish(WatchChange.newBuilder().setBootstrap(next.toMessage()));
        }
        if (next.epoch() != before.epoch() && (term != 0 || leader != NO_NODE)) {
            term = 0;
            leader = NO_NODE;
            publish(WatchChange.newBuilder().setLeader(leaderState()));
        }
    }

    synchronized void replace(int nodeId) {
        NodeInfo node = drop(nodeId, SessionEnd.SESSION_END_REPLACED);
        if (holdsUnconfirmedGrant(node)) {
            incrementEpoch();
        }
        put(node.toBuilder().setIncarnation(node.getIncarnation() + 1));
    }

    synchronized void reset() {
        for (int nodeId : List.copyOf(nodes.keySet())) {
            drop(nodeId, SessionEnd.SESSION_END_RESET);
        }
        incrementEpoch();
    }

    synchronized void incrementEpoch() {
        setBootstrap(FakeBootstrap.open(bootstrap.epoch() + 1));
    }

    synchronized void loseState() {
        registry++;
        restore(new Snapshot(Map.of(), Map.of(), List.of(), 0, 0, NO_NODE, FakeBootstrap.open(1)));
    }

    synchronized List<Long> registrations(int nodeId, Function<RegisterNodeRequest, Long> field) {
        return registerRequests.stream()
                .filter(request -> request.getNodeId() == nodeId)
                .map(field)
                .toList();
    }

    synchronized int heartbeatCount(int nodeId) {
        return heartbeatCounts.getOrDefault(nodeId, 0);
    }

    synchronized int leaderReportCount() {
        return leaderReportCount;
    }

    synchronized boolean isRegistered(int nodeId) {
        return nodes.containsKey(nodeId);
    }

    synchronized RegisterNodeResponse register(RegisterNodeRequest request) {
        registerRequests.add(request);
        if (endedSessions.containsKey(request.getIncarnation())) {
            throw FaultInjection.refusal(Status.Code.FAILED_PRECONDITION, "SESSION_ENDED");
        }
        bootstrap.checkMembership(request.getMemberOfEpoch());
        if (!request.getRun().isEmpty() && (!bootstrapsWhenEmpty || bootstrap.hasDisks())) {
            throw FaultInjection.refusal(Status.Code.FAILED_PRECONDITION, "RUN_CONFLICT");
        }
        NodeInfo earlier = nodes.get(request.getNodeId());
        boolean isRetry = earlier != null && earlier.getIncarnation() == request.getIncarnation();
        if (earlier != null
                && !isRetry
                && holdsUnconfirmedGrant(drop(request.getNodeId(), SessionEnd.SESSION_END_REPLACED))) {
            incrementEpoch();
        }
        boolean isJoining = request.getJoining();
        if (isJoining && !publishesGrants) {
            publishesGrants = true;
            publish(WatchChange.newBuilder().setBootstrap(bootstrap.toMessage()));
        }
        if (earlier != null && isRetry && earlier.getEpoch() == bootstrap.epoch()) {
            isJoining = earlier.getJoining(); // Repeating a registration does not undo a ready report.
        } else if (!request.getLeaderIneligible()) {
            bootstrap = bootstrap.withExpired(
                    bootstrap.expired().stream().filter(member -> member.getNodeId() != request.getNodeId()));
            decideBootstrap(request);
            bootstrap = bootstrap.withMember(request.getHasDisk() && request.getMemberOfEpoch() != 0);
        }
        put(NodeInfo.newBuilder()
                .setJoining(isJoining)
                .setUnready((earlier != null && isRetry) ? earlier.getUnready() : request.getUnready())
                .setLeaderIneligible(request.getLeaderIneligible())
                .setRun(request.getRun())
                .setClientVersion(request.getClientVersion())
                .setEpoch(bootstrap.epoch())
                .setNodeId(request.getNodeId())
                .setIpAddress(request.getIpAddress())
                .setPort(request.getPort())
                .addAllCapabilities(request.getCapabilitiesList())
                .putAllMetadata(request.getMetadataMap())
                .setStatus("active")
                .setIncarnation(request.getIncarnation()));
        RegisterNodeResponse.Builder reply = withRevision(RegisterNodeResponse.newBuilder())
                .setStatus(isRetry ? "updated" : "registered")
                .setNodeId(request.getNodeId())
                .setIsBootstrap(request.getMemberOfEpoch() == 0 && bootstrap.isHeldBy(request.getIncarnation()))
                .addAllNodes(nodesExcept(request.getNodeId()).stream()
                        .limit(request.hasNodesLimit() ? request.getNodesLimit() : Long.MAX_VALUE)
                        .toList())
                .setHeartbeatIntervalMs(heartbeatInterval.toMillis())
                .setNodeTimeoutMs(heartbeatInterval.toMillis() * 10)
                .setTerm(term);
        NodeInfo leaderNode = nodes.get(leader);
        return (leaderNode == null ? reply : reply.setLeader(leaderNode)).build();
    }

    /**
     * Updates the bootstrap state for a node that registers, and gives that node the bootstrap grant if it is
     * available. If the node does not use the ready step, the grant is confirmed immediately, which a real gateway does
     * not do.
     */
    private void decideBootstrap(RegisterNodeRequest request) {
        if (request.getMemberOfEpoch() != 0) {
            if (!bootstrap.isConfirmed()) {
                NodeInfo holder = bootstrap.holder();
                if (holder != null) {
                    drop(holder.getNodeId(), SessionEnd.SESSION_END_RESET);
                }
                setBootstrap(new FakeBootstrap(request.getMemberOfEpoch(), null, true, request.getRun()));
            }
            return;
        }
        if (request.getJoining() && mayBootstrapAgain() && bootstrap.expired().isEmpty()) {
            incrementEpoch();
        }
        if (bootstrap.isOpen()) {
            NodeInfo holder = NodeInfo.newBuilder()
                    .setNodeId(request.getNodeId())
                    .setIncarnation(request.getIncarnation())
                    .build();
            setBootstrap(new FakeBootstrap(bootstrap.epoch(), holder, !request.getJoining(), request.getRun()));
        }
    }

    synchronized ReportReadyResponse reportReady(ReportReadyRequest request) {
        NodeInfo node = nodes.get(request.getNodeId());
        if (node == null || node.getIncarnation() != request.getIncarnation()) {
            throw FaultInjection.refusal(Status.Code.FAILED_PRECONDITION, "SESSION_ENDED");
        }
        FakeBootstrap next = bootstrap.afterReadyReport(node, request);
        if (node.getJoining() || node.getUnready() != request.getUnready()) {
            put(node.toBuilder().setJoining(false).setUnready(request.getUnready()));
            vacateLeaderOf(node.getNodeId());
        }
        setBootstrap(next.withMember(request.getHasDisk() && isEligible(node)));
        return withRevision(ReportReadyResponse.newBuilder()).build();
    }

    synchronized HeartbeatResponse heartbeat(HeartbeatRequest request) {
        HeartbeatResponse.Builder reply =
                withRevision(HeartbeatResponse.newBuilder()).setStateAgeMs(stateAgeMillis);
        if (!isLive(request.getNodeId(), request.getIncarnation())) {
            return reply.setStatus("not_found")
                    .setEnded(endedSessions.getOrDefault(request.getIncarnation(), SessionEnd.SESSION_END_UNKNOWN))
                    .build();
        }
        heartbeatCounts.merge(request.getNodeId(), 1, Integer::sum);
        return reply.setStatus("acknowledged")
                .setHeartbeatIntervalMs(heartbeatInterval.toMillis())
                .setNodeTimeoutMs(heartbeatInterval.toMillis() * 10)
                .build();
    }

    synchronized RemoveNodeResponse remove(RemoveNodeRequest request) {
        boolean live = isLive(request.getNodeId(), request.getIncarnation());
        if (live) {
            endSession(request.getNodeId(), SessionEnd.SESSION_END_REMOVED);
        }
        return withRevision(RemoveNodeResponse.newBuilder())
                .setStatus(live ? "removed" : "not_found")
                .setNodeId(request.getNodeId())
                .build();
    }

    synchronized UpdateLeaderResponse updateLeader(UpdateLeaderRequest request) {
        boolean newer = request.hasTerm() ? request.getTerm() > term : term == 0;
        boolean repeated = request.getTerm() == term && (request.getLeaderId() == leader || leader == NO_NODE);
        NodeInfo reported = nodes.get(request.getLeaderId());
        boolean accepted = (newer || repeated) && reported != null && isMember(reported) && !reported.getUnready();
        leaderReportCount++;
        if (request.getWithdraw()) {
            accepted = true;
            if (isLive(leader, request.getIncarnation()) && term <= request.getTerm()) {
                vacateLeaderOf(leader);
            }
        } else if (accepted) {
            term = request.getTerm();
            leader = request.getLeaderId();
            publish(WatchChange.newBuilder().setLeader(leaderState()));
        }
        UpdateLeaderResponse.Builder reply = withRevision(UpdateLeaderResponse.newBuilder())
                .setStatus(accepted ? "updated" : "failed")
                .setTerm(term)
                .setMessage(accepted ? "" : "term: " + request.getTerm() + " (expected: more than " + term + ")");
        return (leader == NO_NODE ? reply : reply.setLeaderId(leader).setLeaderNodeId(leader)).build();
    }

    synchronized GetLeaderResponse leader() {
        GetLeaderResponse.Builder reply = withRevision(GetLeaderResponse.newBuilder())
                .setStateAgeMs(stateAgeMillis)
                .setTerm(term);
        NodeInfo leaderNode = nodes.get(leader);
        return (leaderNode == null ? reply : reply.setLeader(leaderNode)).build();
    }

    synchronized GetNodesResponse nodes(GetNodesRequest request) {
        int requesting = request.getRequestingNodeId() == 0 ? NO_NODE : request.getRequestingNodeId();
        return withRevision(GetNodesResponse.newBuilder())
                .setStateAgeMs(stateAgeMillis)
                .addAllNodes(nodesExcept(request.hasExcludedNodeId() ? request.getExcludedNodeId() : requesting))
                .build();
    }

    synchronized GetStatsResponse stats() {
        GetStatsResponse.Builder reply = withRevision(GetStatsResponse.newBuilder())
                .setStateAgeMs(stateAgeMillis)
                .setTotalNodes(nodes.size())
                .setActiveNodes(nodes.size())
                .setBootstrapPolicy(bootstrapsWhenEmpty ? "when-empty" : "once")
                .setBootstrapInitiated(!bootstrap.isOpen())
                .setTerm(term);
        Optional.ofNullable(bootstrap.holder()).ifPresent(holder -> reply.setBootstrapNodeId(holder.getNodeId()));
        return (leader == NO_NODE ? reply : reply.setLeaderId(leader).setLeaderNodeId(leader)).build();
    }

    synchronized HealthCheckResponse health() {
        return withRevision(HealthCheckResponse.newBuilder())
                .setStateAgeMs(stateAgeMillis)
                .setStatus("healthy")
                .setVersion("fake")
                .build();
    }

    private void put(NodeInfo.Builder node) {
        NodeInfo entry = node.setRevision(revision + 1).build();
        nodes.put(entry.getNodeId(), entry);
        publish(WatchChange.newBuilder().setNode(entry));
    }

    private boolean isLive(int nodeId, long incarnation) {
        NodeInfo node = nodes.get(nodeId);
        return node != null && node.getIncarnation() == incarnation;
    }

    private List<NodeInfo> nodesExcept(int nodeId) {
        return nodes.values().stream()
                .filter(node -> node.getNodeId() != nodeId)
                .toList();
    }
}
