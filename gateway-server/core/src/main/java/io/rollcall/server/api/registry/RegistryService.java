package io.rollcall.server.api.registry;

import com.google.common.primitives.Longs;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.admission.ReadCost;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.error.DeferredRefusal;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.error.Replies;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.membership.LocalNetwork;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeQuery;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.RateLimitedCommand;
import io.rollcall.server.registry.RecordProbes;
import io.rollcall.server.registry.RegisterNode;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.ReportKilled;
import io.rollcall.server.registry.ReportReady;
import io.rollcall.server.registry.RequestEpoch;
import io.rollcall.server.registry.ResetBootstrap;
import io.rollcall.server.registry.advice.ClusterIssues;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.advice.UnreachableAddresses;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.NodeProcess;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.ReportReadyRequest;
import io.rollcall.v1.ReportReadyResponse;
import io.rollcall.v1.RequestEpochRequest;
import io.rollcall.v1.RequestEpochResponse;
import io.rollcall.v1.ResetBootstrapRequest;
import io.rollcall.v1.ResetBootstrapResponse;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements RegisterNode, ReportReady, RequestEpoch, GetNodes, GetStats and ResetBootstrap.
 * The caller's identity comes from the current gRPC context. Thread-safe.
 *
 * @param listExecutor the executor that builds replies with node lists, to keep that work off the writer thread and
 *     the event loops, which all tenants share
 */
public record RegistryService(
        Registry registry,
        LeaseRenewer renewer,
        LeaseSettings settings,
        NamespaceQuotas quotas,
        LostBranchDetector lostBranches,
        Relaunches relaunches,
        Executor listExecutor,
        NodeLists lists,
        ReplyEnvelope envelope,
        Clock clock,
        Instant startedAt) {
    private static final Logger log = LoggerFactory.getLogger(RegistryService.class);
    private static final double MILLIS_PER_SECOND = 1e3;

    /**
     * Lists of up to this many nodes are built on the event loop. Building such a list takes about 10 µs if the encoded
     * nodes are cached, or 1 ms if not.
     */
    static final int MAX_INLINE_NODES = 1_024;

    public void registerNode(RegisterNodeRequest request, StreamObserver<EncodedReply> reply) {
        Caller caller = CurrentCall.caller();
        NodeId id = NodeId.of(request.getNodeId());
        NamespaceName namespace = caller.namespace();
        boolean usesReadyStep = request.getJoining() || request.getMemberOfEpoch() != 0;
        String run = NodeFields.run(request.getRun(), request.getHasDisk(), usesReadyStep);
        NodeProcess process = request.getProcess();
        NodeDetails details = NodeFields.details(
                        request.getIpAddress(),
                        request.getPort(),
                        request.getCapabilitiesList(),
                        request.getMetadataMap(),
                        request.getClientVersion())
                .inRun(run)
                .inProcess(
                        request.hasProcess()
                                ? NodeFields.process(process.getScope(), process.getPid(), process.getStartTime())
                                : null);
        long memberOfEpoch = NodeFields.atLeast("member_of_epoch", request.getMemberOfEpoch(), 0);
        NodeRole role = NodeFields.role(
                request.getJoining(),
                request.getUnready(),
                request.getLeaderIneligible(),
                request.getIncarnation(),
                memberOfEpoch);
        Duration waited = Duration.ofMillis(NodeFields.atLeast("waited_ms", request.getWaitedMs(), 0));
        long limit = request.hasNodesLimit()
                ? NodeFields.atLeast("nodes_limit", request.getNodesLimit(), 0)
                : Long.MAX_VALUE;
        RegisterNode register = new RegisterNode(
                id,
                details.withSourceAddress(CurrentCall.identity().host()),
                new RegisterNode.Intent(
                        request.getIncarnation(), memberOfEpoch, role, request.getHasDisk(), request.getExclusive()),
                new RegisterNode.Settings(
                        quotas.of(namespace).registry(),
                        quotas.bootstrapPolicy(namespace),
                        request.getIncarnation() == 0 ? settings.legacyTiming(namespace) : settings.timing(namespace)),
                clock.instant());
        Optional<RefusedException> rateLimit = DeferredRefusal.current();
        Command<RegisterNode.Registration> command =
                RateLimitedCommand.wrapIfLimited(rateLimit, register, RegisterNode.Registration::isIncarnationOnly);
        NamespaceRegistry served = registry.of(namespace);
        NamespaceState before = served.state();
        CallIdentity identity = CurrentCall.identity();
        RegistrationEvidence evidence = new RegistrationEvidence(register, served, identity, caller, lostBranches);
        Runnable release = quotas.budget().of(namespace).reserveRegistration(details, before.live(id));
        CompletableFuture<Renewed> registered = (role.isJoining()
                        ? relaunches.beforeJoin(served).thenCompose(_ -> served.submit(identity, command))
                        : served.submit(identity, command))
                .exceptionallyCompose(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    if (!(cause instanceof RefusedException e)) {
                        return CompletableFuture.failedFuture(failure);
                    } else if (e.refusal() == Refusal.NODE_ID_IN_USE
                            && renewer.wasRenewedWithin(namespace, id, waited)) {
                        throw Refusal.DUPLICATE_NODE.because(e.getMessage() + ", which is sending heartbeats");
                    }
                    return evidence.afterRefusal(e.refusal(), rateLimit)
                            .thenCompose(_ -> CompletableFuture.failedFuture(failure));
                })
                .whenComplete((registration, _) -> {
                    release.run();
                    if (registration != null) {
                        evidence.afterAcceptance(before);
                    }
                })
                .thenCompose(registration -> relaunches
                        .afterChange(served, before, registration.state(), id)
                        .thenApply(_ -> registration))
                // Renew the lease explicitly: a repeated registration counts as a heartbeat even if it changes nothing.
                .thenCompose(registration -> renewer.renewAsOwner(namespace, id, request.getIncarnation())
                        .thenApply(renewal -> requireLive(registration, renewal)));
        ReadCost cost = ReadCost.current();
        Function<Renewed, EncodedReply> toReply = renewed -> registrationReply(namespace, renewed, limit, cost);
        if (limit == 0 || (registered.isDone() && isSmall(registry.of(namespace).state()))) {
            Replies.send(reply, registered, toReply);
        } else {
            // Build the reply on the executor, so that encoding the node list does not block the registry's writer
            // thread or the event loop.
            Replies.send(reply, registered, toReply, listExecutor);
        }
    }

    /**
     * Handles a node that registers again within its existing session. Refuses that registration if the session
     * expired, or was replaced or removed, while the call was in progress.
     */
    private static Renewed requireLive(RegisterNode.Registration registration, Optional<LeaseRenewer.Renewal> renewal) {
        if (renewal.isEmpty() && !registration.isNew()) {
            throw Refusal.SESSION_ENDED.because(
                    "incarnation: this session ended during the call; register with a new incarnation");
        }
        return new Renewed(
                registration,
                renewal.map(it -> it.session().announcedTiming())
                        .orElse(registration.node().timing()));
    }

    private record Renewed(RegisterNode.Registration registration, LeaseTiming timing) {}

    private EncodedReply registrationReply(NamespaceName namespace, Renewed renewed, long limit, ReadCost cost) {
        RegisterNode.Registration registration = renewed.registration();
        NamespaceState state = registration.state();
        int id = registration.node().id().value();
        NodeQuery.Result others = NodeQuery.liveExcept(id).find(state, NodeId.NONE, limit);
        cost.chargeNodes(others.examined());
        RegisterNodeResponse.Builder response = envelope.stamp(RegisterNodeResponse.newBuilder(), state)
                .setStatus(registration.isNew() ? "registered" : "updated")
                .setNodeId(id)
                .setIsBootstrap(registration.isBootstrapNode())
                .setMessage(registration.isBootstrapNode() ? "bootstrap the cluster" : "join the cluster")
                .setHeartbeatIntervalMs(renewed.timing().intervalMillis())
                .setNodeTimeoutMs(renewed.timing().timeoutMillis());
        lists.messages().leader(namespace, state).ifPresent(response::setLeader);
        return EncodedReply.of(
                response.build(), lists.entries(RegisterNodeResponse.NODES_FIELD_NUMBER, namespace, others));
    }

    public void reportReady(ReportReadyRequest request, StreamObserver<ReportReadyResponse> reply) {
        Caller.NodeCaller caller = CurrentCall.node();
        long epoch = NodeFields.atLeast("epoch", request.getEpoch(), 1);
        Command<NamespaceState> command = RateLimitedCommand.wrapIfLimited(
                DeferredRefusal.current(),
                new ReportReady(
                        caller.node(),
                        request.getIncarnation(),
                        epoch,
                        request.getBootstrapped(),
                        request.getHasDisk(),
                        request.getUnready(),
                        clock.instant()),
                _ -> false);
        NamespaceRegistry served = registry.of(caller.namespace());
        NamespaceState before = served.state();
        CompletableFuture<NamespaceState> reported = submit(command)
                .thenCompose(after -> relaunches
                        .afterChange(served, before, after, caller.node())
                        .thenApply(_ -> after));
        Replies.send(
                reply,
                reported,
                state -> envelope.stamp(ReportReadyResponse.newBuilder(), state).build());
    }

    public void requestEpoch(RequestEpochRequest request, StreamObserver<RequestEpochResponse> reply) {
        Caller.NodeCaller caller = CurrentCall.node();
        NamespaceName namespace = caller.namespace();
        Duration connected = Duration.ofMillis(NodeFields.atLeast("connected_ms", request.getConnectedMs(), 0));
        BootstrapPolicy policy = quotas.bootstrapPolicy(namespace);
        requireWithinRate();
        Map<NodeId, Long> reached = RegistryMessages.probed("accepted", request.getAcceptedList());
        Map<NodeId, Long> own = RegistryMessages.probed("own", request.getOwnList());
        Map<NodeId, Long> killed = RegistryMessages.killed(request.getKilledList());
        RequestEpoch command = new RequestEpoch(
                caller.node(),
                request.getIncarnation(),
                connected,
                reached.isEmpty() ? request.getProbeId() : 0,
                NodeFields.refusing(request.getRefusingNodeIdsList()),
                policy,
                clock.instant());
        NamespaceRegistry served = registry.of(namespace);
        CallIdentity identity = CurrentCall.identity();
        CompletableFuture<?> recorded = reached.isEmpty() && own.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : served.submit(identity, new RecordProbes(caller.node(), reached, own, clock.instant()));
        if (!killed.isEmpty()) {
            ReportKilled report = new ReportKilled(caller.node(), request.getIncarnation(), killed, clock.instant());
            recorded = recorded.thenCompose(_ -> served.submit(identity, report));
        }
        Replies.send(
                reply,
                recorded.thenCompose(_ -> served.submit(identity, command)),
                result -> envelope.stamp(lists.messages().epochWait(namespace, result), result.state())
                        .build(),
                listExecutor);
    }

    /**
     * Refuses the call immediately if the caller has exceeded its write rate limit. Normally, such a caller's command
     * still runs, and is refused only if it would change something. Use this stricter check for a command that scans
     * all nodes on the shared writer thread, because that command is expensive even if it changes nothing.
     */
    static void requireWithinRate() {
        DeferredRefusal.current().ifPresent(refusal -> {
            throw refusal;
        });
    }

    public void getNodes(GetNodesRequest request, StreamObserver<EncodedReply> reply) {
        Caller caller = CurrentCall.caller();
        NamespaceName namespace = caller.namespace();
        NodeQuery query = NodeFields.query(
                request.getStatusesList(), request.getCapabilitiesList(), RegistryMessages.excludedId(request));
        int pageSize = NodeFields.pageSize(request.getPageSize());
        Optional<PageToken> from = request.getPageToken().isEmpty()
                ? Optional.empty()
                : Optional.of(PageToken.decode(request.getPageToken()));
        boolean isSameRegistry = request.getKnownRegistryId().equals(registry.id());
        long seenRevision = Longs.max(
                ReadService.revision(request.getNotBefore(), registry),
                isSameRegistry ? request.getKnownRevision() : 0,
                from.map(PageToken::firstRevision).orElse(0L));
        ReadCost cost = ReadCost.current();
        CompletableFuture<NamespaceState> stateFuture = ReadService.await(registry.of(namespace), seenRevision);
        Function<NamespaceState, EncodedReply> toReply = state -> {
            boolean isInHistory = isSameRegistry
                    && lostBranches.isInHistory(
                            namespace, state, request.getKnownBranch(), request.getKnownRevision(), caller);
            return isInHistory && request.getKnownRevision() == state.revision()
                    ? unchanged(state)
                    : page(namespace, query, state, from, pageSize, cost);
        };
        boolean canReplyInline = stateFuture.isDone()
                && (isSmall(stateFuture.join()) || stateFuture.join().revision() == request.getKnownRevision());
        if (canReplyInline) {
            Replies.send(reply, toReply.apply(stateFuture.join()));
        } else {
            // Build the reply on the executor, so that encoding the node list does not block the registry's writer
            // thread or the event loop.
            Replies.send(reply, stateFuture, toReply, listExecutor);
        }
    }

    private EncodedReply unchanged(NamespaceState state) {
        return EncodedReply.of(envelope.stamp(GetNodesResponse.newBuilder(), state)
                .setUnchanged(true)
                .build());
    }

    private static boolean isSmall(NamespaceState state) {
        return state.nodes().size() <= MAX_INLINE_NODES;
    }

    private EncodedReply page(
            NamespaceName namespace,
            NodeQuery query,
            NamespaceState state,
            Optional<PageToken> from,
            int pageSize,
            ReadCost cost) {
        GetNodesResponse.Builder response = envelope.stamp(GetNodesResponse.newBuilder(), state);
        NodeQuery.Result found = query.find(state, from.map(PageToken::lastId).orElse(NodeId.NONE), pageSize);
        cost.chargeNodes(found.examined());
        if (found.hasMore()) {
            long first = from.map(PageToken::firstRevision).orElse(state.revision());
            response.setNextPageToken(new PageToken(found.lastId(), first).encode());
        }
        return EncodedReply.of(response.build(), lists.entries(GetNodesResponse.NODES_FIELD_NUMBER, namespace, found));
    }

    public void resetBootstrap(ResetBootstrapRequest request, StreamObserver<ResetBootstrapResponse> reply) {
        Caller caller = CurrentCall.caller();
        long epoch = NodeFields.atLeast("epoch", request.getEpoch(), 0);
        String reason = NodeFields.reason(request.getReason());
        ResetBootstrap command = new ResetBootstrap(request.getForce(), epoch, reason, clock.instant());
        Replies.send(reply, submit(command), state -> {
            caller.addTo(log.atWarn())
                    .log(
                            "{} reset the namespace's bootstrap state, which started epoch {} (reason given: {})",
                            caller,
                            state.bootstrap().epoch(),
                            reason);
            return envelope.stamp(ResetBootstrapResponse.newBuilder(), state).build();
        });
    }

    public void getStats(GetStatsRequest request, StreamObserver<GetStatsResponse> reply) {
        NamespaceName name = CurrentCall.caller().namespace();
        BootstrapPolicy policy = quotas.bootstrapPolicy(name);
        if (!request.getWithCluster()) {
            ReadService.reply(registry, request.getNotBefore(), reply, state -> stats(state, policy), listExecutor);
            return;
        }
        NamespaceRegistry namespace = registry.of(name);
        NamespaceState before = namespace.state();
        ReadCost.current()
                .chargeNodes(
                        before.nodes().size() + before.endedSessions().byNode().size());
        var current = ReadService.await(namespace, ReadService.revision(request.getNotBefore(), registry));
        Replies.send(reply, current, _ -> statsWithCluster(namespace, policy), listExecutor);
    }

    private GetStatsResponse statsWithCluster(NamespaceRegistry namespace, BootstrapPolicy policy) {
        ClusterHealth cluster = ClusterHealth.of(registry, namespace);
        NamespaceName name = namespace.name();
        Instant now = clock.instant();
        Leases leases = lists.messages().leases();
        var issues = new ClusterIssues(name, cluster, policy, node -> leases.renewedAt(name, node, now), now);
        List<Issue> found = new ArrayList<>(issues.find(Set.of()));
        found.addAll(new UnreachableAddresses(new LocalNetwork()::isRemote).find(cluster.state()));
        return stats(cluster.state(), policy).toBuilder()
                .setCluster(HealthMessages.of(cluster, found))
                .build();
    }

    private GetStatsResponse stats(NamespaceState state, BootstrapPolicy policy) {
        GetStatsResponse.Builder response = envelope.stamp(GetStatsResponse.newBuilder(), state)
                .setTotalNodes(state.nodes().size())
                .setActiveNodes(state.liveCount())
                .setSuspectedNodes(state.suspected())
                .setFailedNodes(state.failed())
                .setBootstrapInitiated(state.bootstrap().isInitiated())
                .setBootstrapPolicy(policy.wireName())
                .setUptime(Duration.between(startedAt, clock.instant()).toMillis() / MILLIS_PER_SECOND);
        RegistryMessages.idOf(state.bootstrap().bootstrapNode()).ifPresent(response::setBootstrapNodeId);
        RegistryMessages.leaderId(state)
                .ifPresent(id -> response.setLeaderId(id).setLeaderNodeId(id));
        return response.build();
    }

    /** Submits the command to the namespace of the current caller. */
    private <R> CompletableFuture<R> submit(Command<R> command) {
        return registry.of(CurrentCall.caller().namespace()).submit(CurrentCall.identity(), command);
    }
}
