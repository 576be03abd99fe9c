package io.rollcall.systemtests.distribution.helm;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** A tenant's node. Each call opens a new connection to the Service's name, which is routed to the given pod. */
record Node(int id, Credential credential, String token, Path gatewayCa) {
    String register(Pod pod) throws IOException {
        return call(
                pod,
                gateway -> gateway.registerNode(RegisterNodeRequest.newBuilder()
                                .setNodeId(id)
                                .setIpAddress(NodeCalls.address(id))
                                .setPort(5000)
                                .setIncarnation(1)
                                .build())
                        .getStatus());
    }

    /** Returns whether the gateway accepts a heartbeat for the session that {@link #register} started. */
    boolean renewsLease(Pod pod) throws IOException {
        HeartbeatRequest request =
                HeartbeatRequest.newBuilder().setNodeId(id).setIncarnation(1).build();
        return succeeds(pod, gateway -> gateway.heartbeat(request));
    }

    List<Integer> list(Pod pod) throws IOException {
        return call(
                pod,
                gateway -> gateway.getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                        .map(NodeInfo::getNodeId)
                        .toList());
    }

    boolean isAdmitted(Pod pod) throws IOException {
        return succeeds(pod, gateway -> gateway.getNodes(GetNodesRequest.getDefaultInstance()));
    }

    private boolean succeeds(Pod pod, Function<GatewayServiceBlockingStub, ?> method) throws IOException {
        try {
            call(pod, method);
            return true;
        } catch (StatusRuntimeException refused) {
            return false;
        }
    }

    private <T> T call(Pod pod, Function<GatewayServiceBlockingStub, T> method) throws IOException {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        ManagedChannel channel = NettyChannelBuilder.forAddress(pod.address(), 8090)
                .overrideAuthority(Credentials.SERVICE_HOST)
                .proxyDetector(_ -> null)
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(gatewayCa.toFile())
                        .keyManager(credential.key(), credential.certificate())
                        .keyStoreType("JKS")
                        .build())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try {
            return method.apply(GatewayServiceGrpc.newBlockingStub(channel).withDeadlineAfter(JvmSetup.TIMEOUT));
        } finally {
            channel.shutdownNow();
        }
    }
}
