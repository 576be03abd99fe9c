package io.rollcall.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a stream always ends. It uses real connections, because the faults arise in gRPC's Netty transport. */
class ReplyStreamTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final MethodDescriptor<WatchNodesRequest, WatchNodesResponse> WATCH =
            GatewayServiceGrpc.getWatchNodesMethod();

    /** What happens to the stream after the client has read the first of its three messages. */
    enum Ending {
        STILL_OPEN,
        COMPLETED,
        REFUSED,
        CONNECTION_LOST
    }

    private final CompletableFuture<StreamObserver<WatchNodesResponse>> opened = new CompletableFuture<>();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void connect() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new GatewayServiceGrpc.GatewayServiceImplBase() {
                    @Override
                    public void watchNodes(WatchNodesRequest request, StreamObserver<WatchNodesResponse> replies) {
                        for (int i = 0; i < 3; i++) {
                            replies.onNext(WatchNodesResponse.getDefaultInstance());
                        }
                        opened.complete(replies);
                    }
                })
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(server.getListenSockets().getFirst())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void disconnect() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource
    void aStreamWithUnreadMessages_canBeClosed(Ending ending) throws Exception {
        var stream = readOneMessage(channel, WATCH, ending);

        assertTimeoutPreemptively(TIMEOUT, stream::close);
        awaitClosedConnection();
    }

    @ParameterizedTest
    @EnumSource
    void aStreamWithUnreadMessages_failsIfAnInterceptorThrows(Ending ending) throws Exception {
        var interceptor = new GuardedInterceptor(new FailsOnSecondMessage());
        var stream = readOneMessage(ClientInterceptors.intercept(channel, interceptor), WATCH, ending);

        assertTimeoutPreemptively(
                TIMEOUT, () -> assertThatThrownBy(stream::next).hasRootCauseMessage("the second message"));
    }

    @ParameterizedTest
    @EnumSource
    void aStreamWithUnreadMessages_failsIfParsingThrows(Ending ending) throws Exception {
        var method = WATCH.toBuilder().setResponseMarshaller(new FailsToParseSecondMessage());
        var stream = readOneMessage(channel, method.build(), ending);

        assertTimeoutPreemptively(
                TIMEOUT, () -> assertThatThrownBy(stream::next).hasRootCauseMessage("the second message"));
    }

    private ReplyStream<WatchNodesRequest, WatchNodesResponse> readOneMessage(
            Channel intercepted, MethodDescriptor<WatchNodesRequest, WatchNodesResponse> method, Ending ending)
            throws Exception {
        var stream =
                new ReplyStream<>(intercepted, method, CallOptions.DEFAULT, WatchNodesRequest.getDefaultInstance());
        assertThat(stream.next()).isNotNull();
        StreamObserver<WatchNodesResponse> replies = opened.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        // The client shuts its channel down like this when it switches to a gateway with fresher state.
        channel.shutdown();
        switch (ending) {
            case STILL_OPEN -> {}
            case COMPLETED -> replies.onCompleted();
            case REFUSED -> replies.onError(Status.UNAVAILABLE.asRuntimeException());
            case CONNECTION_LOST -> server.shutdownNow();
        }
        if (ending != Ending.STILL_OPEN) {
            awaitClosedConnection();
        }
        return stream;
    }

    private void awaitClosedConnection() throws InterruptedException {
        assertThat(channel.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("the connection has closed")
                .isTrue();
    }

    private static final class FailsToParseSecondMessage
            implements MethodDescriptor.PrototypeMarshaller<WatchNodesResponse> {
        private int messages;

        @Override
        public Class<WatchNodesResponse> getMessageClass() {
            return WatchNodesResponse.class;
        }

        @Override
        public WatchNodesResponse getMessagePrototype() {
            return WatchNodesResponse.getDefaultInstance();
        }

        @Override
        public InputStream stream(WatchNodesResponse message) {
            return WATCH.streamResponse(message);
        }

        @Override
        public WatchNodesResponse parse(InputStream message) {
            if (++messages == 2) {
                throw new IllegalStateException("the second message");
            }
            return WATCH.parseResponse(message);
        }
    }

    private static final class FailsOnSecondMessage implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return GuardedInterceptor.withListener(
                    next.newCall(method, options), listener -> new SimpleForwardingClientCallListener<>(listener) {
                        private int messages;

                        @Override
                        public void onMessage(R message) {
                            if (++messages == 2) {
                                throw new IllegalStateException("the second message");
                            }
                            super.onMessage(message);
                        }
                    });
        }
    }
}
