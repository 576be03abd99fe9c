package io.rollcall.server.api;

import static io.grpc.stub.ServerCalls.asyncBidiStreamingCall;
import static io.grpc.stub.ServerCalls.asyncServerStreamingCall;
import static io.grpc.stub.ServerCalls.asyncUnaryCall;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.access.admission.MethodTraffic;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.api.health.Readiness;
import io.rollcall.server.api.heartbeat.GrantReceipts;
import io.rollcall.server.api.heartbeat.HeartbeatMessages;
import io.rollcall.server.api.heartbeat.HeartbeatService;
import io.rollcall.server.api.registry.ClusterChecks;
import io.rollcall.server.api.registry.DepartureService;
import io.rollcall.server.api.registry.EncodedReplies;
import io.rollcall.server.api.registry.LeaderService;
import io.rollcall.server.api.registry.NodeLists;
import io.rollcall.server.api.registry.RecoveryService;
import io.rollcall.server.api.registry.RegistryMessages;
import io.rollcall.server.api.registry.RegistryService;
import io.rollcall.server.api.registry.Relaunches;
import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.api.watch.ChangeMessages;
import io.rollcall.server.api.watch.WatchService;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.registry.SplitDetector;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.tenant.TenantPart;
import io.rollcall.server.tenant.enroll.Rollout;
import io.rollcall.v1.GatewayServiceGrpc;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Binds each method of the gRPC service to the class that implements it. RegisterNode, GetNodes and WatchNodes reply
 * with node lists that are already serialized. The base class that gRPC generates cannot send such replies, so this
 * class does not extend it.
 */
public final class GatewayService implements BindableService {
    private final RegistryService registry;
    private final DepartureService departures;
    private final RecoveryService recovery;
    private final LeaderService leader;
    private final HeartbeatService heartbeats;
    private final WatchService watch;
    private final HealthService health;
    private final LeaseRenewer renewer;

    /** Creates the implementations of the methods, and schedules their periodic checks. */
    public GatewayService(
            BasePart base,
            RegistryPart nodes,
            TenantPart tenants,
            Forwarding forwarding,
            Readiness readiness,
            LostBranchDetector lostBranches) {
        LeaseSettings settings = nodes.leaseSettings();
        Registry registry = nodes.registry();
        NamespaceQuotas quotas = tenants.quotas();
        Leases leases = nodes.leases();
        SharedExecutors threads = base.threads();
        Clock clock = base.clock();
        Ticker ticker = base.ticker();
        this.renewer = new LeaseRenewer(
                leases,
                forwarding.leases(readiness::isServing),
                threads.lists,
                new GrantReceipts(registry)::onHeartbeat);
        threads.repeat(lostBranches::expire, Duration.ofSeconds(5));
        SplitDetector splits = nodes.splits();
        threads.repeat(new ClusterChecks(registry, splits)::run, ClusterChecks.INTERVAL);
        RegistryMessages messages = new RegistryMessages(leases, clock);
        NodeLists lists = new NodeLists(messages, ticker);
        ReplyEnvelope envelope = new ReplyEnvelope(registry.id(), registry.freshness());
        Instant startedAt = clock.instant();
        Relaunches relaunches = new Relaunches(registry, leases, clock);
        this.registry = new RegistryService(
                registry,
                renewer,
                settings,
                quotas,
                lostBranches,
                relaunches,
                threads.lists,
                lists,
                envelope,
                clock,
                startedAt);
        this.departures = new DepartureService(registry, quotas, relaunches, envelope, clock);
        this.recovery = new RecoveryService(registry, tenants.state(), envelope, clock);
        this.leader = new LeaderService(registry, nodes.claims(), splits, messages, envelope, threads.lists, clock);
        Optional<Rollout> rollout = tenants.enrollment().rollout();
        HeartbeatMessages replies = new HeartbeatMessages(registry, nodes.duplicates(), rollout, envelope);
        this.heartbeats =
                new HeartbeatService(renewer, forwarding.noOwnerRetry(), replies, registry.freshness(), threads.lists);
        this.watch = new WatchService(
                registry, nodes.feed(), lostBranches, lists, new ChangeMessages(messages, ticker), envelope);
        this.health = new HealthService(registry, readiness, rollout, envelope, clock);
    }

    public LeaseRenewer renewer() {
        return renewer;
    }

    /**
     * Returns the service for the peer port, through which other gateways forward writes to this one. It has only the
     * methods that write, because every gateway serves reads itself.
     */
    public ServerServiceDefinition forwardedWrites(Interceptors interceptors) {
        MethodTraffic traffic = new MethodTraffic();
        ServerServiceDefinition.Builder writes = ServerServiceDefinition.builder(GatewayServiceGrpc.SERVICE_NAME);
        bindService().getMethods().stream()
                .filter(method -> traffic.isWrite(method.getMethodDescriptor()))
                .forEach(writes::addMethod);
        return interceptors.apply(Interceptors.Scope.FORWARDED_WRITES, writes.build());
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new EncodedReplies(GatewayServiceGrpc.getServiceDescriptor())
                .encoded(GatewayServiceGrpc.getRegisterNodeMethod(), asyncUnaryCall(registry::registerNode))
                .plain(GatewayServiceGrpc.getReportReadyMethod(), asyncUnaryCall(registry::reportReady))
                .plain(GatewayServiceGrpc.getRequestEpochMethod(), asyncUnaryCall(registry::requestEpoch))
                .plain(GatewayServiceGrpc.getRecoverClusterMethod(), asyncUnaryCall(recovery::recoverCluster))
                .plain(GatewayServiceGrpc.getRemoveNodeMethod(), asyncUnaryCall(departures::removeNode))
                .plain(GatewayServiceGrpc.getReportExitMethod(), asyncUnaryCall(departures::reportExit))
                .encoded(GatewayServiceGrpc.getGetNodesMethod(), asyncUnaryCall(registry::getNodes))
                .plain(GatewayServiceGrpc.getGetStatsMethod(), asyncUnaryCall(registry::getStats))
                .plain(GatewayServiceGrpc.getResetBootstrapMethod(), asyncUnaryCall(registry::resetBootstrap))
                .plain(GatewayServiceGrpc.getGetLeaderMethod(), asyncUnaryCall(leader::getLeader))
                .plain(GatewayServiceGrpc.getUpdateLeaderMethod(), asyncUnaryCall(leader::updateLeader))
                .plain(GatewayServiceGrpc.getHeartbeatMethod(), asyncUnaryCall(heartbeats::heartbeat))
                .plain(GatewayServiceGrpc.getKeepAliveMethod(), asyncBidiStreamingCall(heartbeats::keepAlive))
                .plain(GatewayServiceGrpc.getHealthCheckMethod(), asyncUnaryCall(health::healthCheck))
                .encoded(GatewayServiceGrpc.getWatchNodesMethod(), asyncServerStreamingCall(watch::watchNodes))
                .build();
    }
}
