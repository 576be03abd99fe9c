package io.rollcall.server.api;

import static io.grpc.stub.ServerCalls.asyncBidiStreamingCall;
import static io.grpc.stub.ServerCalls.asyncUnaryCall;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.access.admission.MethodTraffic;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.api.health.Readiness;
import io.rollcall.server.api.heartbeat.HeartbeatService;
import io.rollcall.server.api.registry.ClusterChecks;
import io.rollcall.server.api.registry.EncodedReplies;
import io.rollcall.server.api.registry.LeaderService;
import io.rollcall.server.api.registry.RegistryService;
import io.rollcall.server.api.watch.WatchService;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.registry.SplitDetector;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.tenant.TenantPart;
import io.rollcall.v1.GatewayServiceGrpc;
import java.time.Clock;
import java.time.Duration;

/**
 * Binds each method of the gRPC service to the class that implements it. RegisterNode, GetNodes and WatchNodes reply
 * with node lists that are already serialized, which the generated base class does not support.
 */
public final class GatewayService implements BindableService {
    private final RegistryService registry;
    private final LeaderService leader;
    private final HeartbeatService heartbeats;
    private final WatchService watch;
    private final HealthService health;
    private final LeaseRenewer renewer;

    /** Creates the implementations of the methods, and schedules their periodic checks. */
    public GatewayService(
            BasePart base, RegistryPart nodes, TenantPart tenants, Forwarding forwarding, Readiness readiness) {
        LeaseSettings settings = nodes.leaseSettings();
        Registry registry = nodes.registry();
        NamespaceQuotas quotas = tenants.quotas();
        Leases leases = nodes.leases();
        SharedExecutors threads = base.threads();
        Clock clock = base.clock();
        Ticker ticker = base.ticker();
        this.renewer = new LeaseRenewer(leases, forwarding.leases(readiness::isServing), threads.lists);
        LostBranchDetector lostBranches = new LostBranchDetector(base.alarms(), ticker);
        threads.repeat(lostBranches::expire, Duration.ofSeconds(5));
        SplitDetector splits = nodes.splits();
        threads.repeat(new ClusterChecks(registry, splits)::run, ClusterChecks.INTERVAL);
        this.registry = new RegistryService(
                registry, leases, renewer, settings, quotas, lostBranches, threads.lists, clock, ticker);
        this.leader = new LeaderService(registry, leases, nodes.claims(), splits, threads.lists, clock);
        this.heartbeats =
                new HeartbeatService(registry, renewer, forwarding.noOwnerRetry(), nodes.duplicates(), threads.lists);
        this.watch = new WatchService(registry, nodes.feed(), lostBranches, leases, clock, ticker);
        this.health =
                new HealthService(registry, readiness, tenants.enrollment().rollout(), clock);
    }

    public LeaseRenewer renewer() {
        return renewer;
    }

    /** Returns the number of the namespace's heartbeats that were acknowledged since the previous call. */
    public long takeHeartbeatCount(NamespaceName namespace) {
        return heartbeats.takeHeartbeatCount(namespace);
    }

    /** Returns the methods that other gateways call on the peer port. Every gateway serves reads itself. */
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
        return EncodedReplies.of(GatewayServiceGrpc.getServiceDescriptor())
                .unary(GatewayServiceGrpc.getRegisterNodeMethod(), registry::registerNode)
                .plain(GatewayServiceGrpc.getReportReadyMethod(), asyncUnaryCall(registry::reportReady))
                .plain(GatewayServiceGrpc.getRequestEpochMethod(), asyncUnaryCall(registry::requestEpoch))
                .plain(GatewayServiceGrpc.getRecoverClusterMethod(), asyncUnaryCall(registry::recoverCluster))
                .plain(GatewayServiceGrpc.getRemoveNodeMethod(), asyncUnaryCall(registry::removeNode))
                .unary(GatewayServiceGrpc.getGetNodesMethod(), registry::getNodes)
                .plain(GatewayServiceGrpc.getGetStatsMethod(), asyncUnaryCall(registry::getStats))
                .plain(GatewayServiceGrpc.getResetBootstrapMethod(), asyncUnaryCall(registry::resetBootstrap))
                .plain(GatewayServiceGrpc.getGetLeaderMethod(), asyncUnaryCall(leader::getLeader))
                .plain(GatewayServiceGrpc.getUpdateLeaderMethod(), asyncUnaryCall(leader::updateLeader))
                .plain(GatewayServiceGrpc.getHeartbeatMethod(), asyncUnaryCall(heartbeats::heartbeat))
                .plain(GatewayServiceGrpc.getKeepAliveMethod(), asyncBidiStreamingCall(heartbeats::keepAlive))
                .plain(GatewayServiceGrpc.getHealthCheckMethod(), asyncUnaryCall(health::healthCheck))
                .stream(GatewayServiceGrpc.getWatchNodesMethod(), watch::watchNodes)
                .build();
    }
}
