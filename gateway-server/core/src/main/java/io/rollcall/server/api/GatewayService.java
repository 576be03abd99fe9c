package io.rollcall.server.api;

import static io.grpc.stub.ServerCalls.asyncBidiStreamingCall;
import static io.grpc.stub.ServerCalls.asyncUnaryCall;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.api.heartbeat.HeartbeatService;
import io.rollcall.server.api.registry.EncodedReplies;
import io.rollcall.server.api.registry.LeaderService;
import io.rollcall.server.api.registry.RegistryService;
import io.rollcall.server.api.watch.WatchService;
import io.rollcall.v1.GatewayServiceGrpc;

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

    public GatewayService(
            RegistryService registry,
            LeaderService leader,
            HeartbeatService heartbeats,
            WatchService watch,
            HealthService health) {
        this.registry = registry;
        this.leader = leader;
        this.heartbeats = heartbeats;
        this.watch = watch;
        this.health = health;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return EncodedReplies.of(GatewayServiceGrpc.getServiceDescriptor())
                .unary(GatewayServiceGrpc.getRegisterNodeMethod(), registry::registerNode)
                .plain(GatewayServiceGrpc.getRemoveNodeMethod(), asyncUnaryCall(registry::removeNode))
                .unary(GatewayServiceGrpc.getGetNodesMethod(), registry::getNodes)
                .plain(
                        GatewayServiceGrpc.getGetStatsMethod(),
                        asyncUnaryCall((request, reply) -> registry.getStats(reply)))
                .plain(GatewayServiceGrpc.getResetBootstrapMethod(), asyncUnaryCall(registry::resetBootstrap))
                .plain(
                        GatewayServiceGrpc.getGetLeaderMethod(),
                        asyncUnaryCall((request, reply) -> leader.getLeader(reply)))
                .plain(GatewayServiceGrpc.getUpdateLeaderMethod(), asyncUnaryCall(leader::updateLeader))
                .plain(GatewayServiceGrpc.getHeartbeatMethod(), asyncUnaryCall(heartbeats::heartbeat))
                .plain(GatewayServiceGrpc.getKeepAliveMethod(), asyncBidiStreamingCall(heartbeats::keepAlive))
                .plain(
                        GatewayServiceGrpc.getHealthCheckMethod(),
                        asyncUnaryCall((request, reply) -> health.healthCheck(reply)))
                .stream(GatewayServiceGrpc.getWatchNodesMethod(), watch::watchNodes)
                .build();
    }
}
