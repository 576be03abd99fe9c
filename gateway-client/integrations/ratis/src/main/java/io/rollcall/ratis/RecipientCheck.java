package io.rollcall.ratis;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices.Customizer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses log entries and snapshots that are addressed to another peer. Ratis itself would accept them.
 *
 * <p>A node that has lost its disk returns as a new peer at the same address, and the leader keeps sending the old
 * peer's messages there. Without this check, the new peer would receive everything twice, and the leader would count
 * some of its replies as those of the old peer, which no longer exists.
 */
record RecipientCheck(RaftPeerId self) implements ServerInterceptor {
    /**
     * Returns the application's Ratis parameters with this check added as a gRPC interceptor. If the application has
     * set its own customizer for the gRPC services, that customizer still runs.
     */
    Parameters addTo(ServerSettings settings) {
        Customizer original = GrpcConfigKeys.Server.servicesCustomizer(settings.parameters());
        Customizer customizer =
                (builder, types) -> (original == null ? builder : original.customize(builder, types)).intercept(this);
        return settings.parametersWith(GrpcConfigKeys.Server.SERVICES_CUSTOMIZER_PARAMETER, customizer);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean isRefused;

            @Override
            public void onMessage(Q message) {
                if (isRefused) {
                    return;
                }
                if (isForThisPeer(message)) {
                    super.onMessage(message);
                } else {
                    isRefused = true;
                    call.close(Status.NOT_FOUND.withDescription("this address now belongs to " + self), new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!isRefused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private boolean isForThisPeer(Object message) {
        if (message instanceof AppendEntriesRequestProto request) {
            return request.getServerRequest().getReplyId().equals(self.toByteString());
        }
        if (message instanceof InstallSnapshotRequestProto request) {
            return request.getServerRequest().getReplyId().equals(self.toByteString());
        }
        return true;
    }
}
