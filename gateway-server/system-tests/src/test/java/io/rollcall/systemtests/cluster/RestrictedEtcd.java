package io.rollcall.systemtests.cluster;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.rollcall.etcd.WatchGrpc;
import io.rollcall.etcd.WatchRequest;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.AnyCall;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A gRPC proxy that makes any etcd treat its clients as etcd 3.5.30 treats a user other than root. */
final class RestrictedEtcd implements AutoCloseable {
    /** The names of the methods that need root. */
    final Set<String> denied = ConcurrentHashMap.newKeySet();

    /** The start revision of each watch. */
    final List<Long> watchStarts = new CopyOnWriteArrayList<>();

    /** The number of responses to watches that have passed. */
    final AtomicLong watchResponses = new AtomicLong();

    /** Whether new calls fail as they do at a member without a leader. */
    volatile boolean hasNoLeader;

    private final ManagedChannel etcd;
    private final Server server;

    RestrictedEtcd(EtcdProcess member) throws IOException {
        denied.addAll(List.of("Status", "Compact"));
        etcd = Grpc.newChannelBuilder(member.endpoints(), InsecureChannelCredentials.create())
                .build();
        server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
                        var method = MethodDescriptor.newBuilder(AnyCall.BYTES, AnyCall.BYTES)
                                .setFullMethodName(name)
                                .setType(MethodDescriptor.MethodType.UNKNOWN)
                                .build();
                        return ServerMethodDefinition.create(method, RestrictedEtcd.this::forward);
                    }
                })
                .build()
                .start();
    }

    int port() {
        return server.getPort();
    }

    private ServerCall.Listener<byte[]> forward(ServerCall<byte[], byte[]> call, Metadata headers) {
        String method = call.getMethodDescriptor().getBareMethodName();
        if (hasNoLeader || denied.contains(method)) {
            call.close(
                    hasNoLeader
                            ? Status.UNAVAILABLE.withDescription("etcdserver: no leader")
                            : Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        boolean isWatch = method.equals("Watch");
        ClientCall<byte[], byte[]> upstream = etcd.newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
        upstream.start(responsesTo(call, isWatch), headers);
        upstream.request(Integer.MAX_VALUE);
        call.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                if (isWatch) {
                    recordStart(message);
                }
                upstream.sendMessage(message);
            }

            @Override
            public void onHalfClose() {
                upstream.halfClose();
            }

            @Override
            public void onCancel() {
                upstream.cancel("the client has canceled the call", null);
            }
        };
    }

    private ClientCall.Listener<byte[]> responsesTo(ServerCall<byte[], byte[]> call, boolean isWatch) {
        return new ClientCall.Listener<>() {
            @Override
            public void onHeaders(Metadata headers) {
                call.sendHeaders(new Metadata());
            }

            @Override
            public void onMessage(byte[] message) {
                call.sendMessage(message);
                watchResponses.addAndGet(isWatch ? 1 : 0);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                call.close(status, new Metadata());
            }
        };
    }

    private void recordStart(byte[] message) {
        WatchRequest request = WatchGrpc.getWatchMethod().parseRequest(new ByteArrayInputStream(message));
        if (request.hasCreateRequest()) {
            watchStarts.add(request.getCreateRequest().getStartRevision());
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
        etcd.shutdownNow();
    }
}
