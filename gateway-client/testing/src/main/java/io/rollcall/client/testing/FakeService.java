package io.rollcall.client.testing;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceImplBase;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HealthCheckResponse;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.RemoveNodeResponse;
import io.rollcall.v1.ReportReadyRequest;
import io.rollcall.v1.ReportReadyResponse;
import io.rollcall.v1.RequestEpochRequest;
import io.rollcall.v1.RequestEpochResponse;
import io.rollcall.v1.UpdateLeaderRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;

/**
 * The fake gateway's gRPC service. Each call is delegated to the {@link FakeNamespace}, unless a test has injected a
 * fault. All methods except ResetBootstrap are implemented.
 */
final class FakeService extends GatewayServiceImplBase {

    private final FakeNamespace namespace;
    private final FaultInjection faults;
    private final FakeStreams streams;

    FakeService(FakeNamespace namespace, FaultInjection faults, FakeStreams streams) {
        this.namespace = namespace;
        this.faults = faults;
        this.streams = streams;
    }

    @Override
    public void registerNode(RegisterNodeRequest request, StreamObserver<RegisterNodeResponse> responseObserver) {
        faults.respond(responseObserver, () -> namespace.register(request));
    }

    @Override
    public void reportReady(ReportReadyRequest request, StreamObserver<ReportReadyResponse> responseObserver) {
        faults.respond(responseObserver, () -> namespace.reportReady(request));
    }

    @Override
    public void requestEpoch(RequestEpochRequest request, StreamObserver<RequestEpochResponse> responseObserver) {
        faults.respond(responseObserver, () -> namespace.requestEpoch(request));
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> responseObserver) {
        faults.respond(responseObserver, () -> namespace.heartbeat(request));
    }

    @Override
    public StreamObserver<HeartbeatRequest> keepAlive(StreamObserver<HeartbeatResponse> responseObserver) {
        return streams.open(responseObserver);
    }

    @Override
    public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> responseObserver) {
        faults.respond(responseObserver, () -> namespace.remove(request));
    }

    @Override
    public void updateLeader(UpdateLeaderRequest request, StreamObserver<UpdateLeaderResponse> responseObserver) {
        faults.respond(responseObserver, () -> namespace.updateLeader(request));
    }

    @Override
    public void getLeader(GetLeaderRequest request, StreamObserver<GetLeaderResponse> responseObserver) {
        faults.respond(responseObserver, namespace::leader);
    }

    @Override
    public void getNodes(GetNodesRequest request, StreamObserver<GetNodesResponse> responseObserver) {
        faults.respond(responseObserver, () -> namespace.nodes(request));
    }

    @Override
    public void getStats(GetStatsRequest request, StreamObserver<GetStatsResponse> responseObserver) {
        faults.respond(responseObserver, namespace::stats);
    }

    @Override
    public void watchNodes(WatchNodesRequest request, StreamObserver<WatchNodesResponse> responseObserver) {
        if (faults.admits(responseObserver)) {
            namespace.watch(request, (ServerCallStreamObserver<WatchNodesResponse>) responseObserver);
        }
    }

    @Override
    public void healthCheck(HealthCheckRequest request, StreamObserver<HealthCheckResponse> responseObserver) {
        faults.respond(responseObserver, namespace::health);
    }
}
