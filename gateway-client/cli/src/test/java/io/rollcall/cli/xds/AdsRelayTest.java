package io.rollcall.cli.xds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks what the relay forwards between a plain gRPC client and a fake gateway. */
@Timeout(90)
class AdsRelayTest implements AdsRelay.Listener {
    /**
     * gRPC's logger, which is turned off because these tests abort streams on purpose. It is held in a field so that it
     * is not garbage collected, which would reset its level.
     */
    private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

    static {
        GRPC_LOG.setLevel(Level.OFF);
    }

    private static final int MAX_MESSAGES = 1_000;
    private static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

    /** Holds the fake gateway's server call. Completed when the relay opens its first stream. */
    private final CompletableFuture<ServerCall<byte[], byte[]>> call = new CompletableFuture<>();

    private final CompletableFuture<Status> relayedCallEnded = new CompletableFuture<>();
    private final BlockingQueue<String> atGateway = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> atClient = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> listenerEvents = new LinkedBlockingQueue<>();

    private Server gateway;
    private ManagedChannel toGateway;
    private AdsRelay relay;
    private ManagedChannel toRelay;

    @BeforeEach
    void start() throws IOException {
        gateway = NettyServerBuilder.forAddress(new InetSocketAddress(RelayAddress.LOOPBACK, 0))
                .addService(ServerServiceDefinition.builder(AdsRelay.SERVICE)
                        .addMethod(AdsRelay.STREAM, this::serve)
                        .build())
                .build()
                .start();
        toGateway = channel(gateway.getPort());
        relay = AdsRelay.atPort(0, ClientInterceptors.intercept(toGateway, new EndRecorder()), this);
        toRelay = channel(relay.port());
    }

    @AfterEach
    void stop() {
        toRelay.shutdownNow();
        relay.close();
        toGateway.shutdownNow();
        gateway.shutdownNow();
    }

    private static ManagedChannel channel(int port) {
        return NettyChannelBuilder.forAddress(RelayAddress.LOOPBACK, port)
                .usePlaintext()
                .build();
    }

    private ServerCall.Listener<byte[]> serve(ServerCall<byte[], byte[]> stream, Metadata headers) {
        stream.sendHeaders(new Metadata());
        stream.request(1);
        // Record the call before a test can obtain it, because the test may then clear the queue.
        atGateway.add("authorization " + headers.containsKey(authorization()));
        call.complete(stream);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] request) {
                atGateway.add(new String(request, UTF_8));
                stream.request(1);
            }

            @Override
            public void onHalfClose() {
                atGateway.add("half-closed");
            }

            @Override
            public void onCancel() {
                atGateway.add("canceled");
            }
        };
    }

    private static Metadata.Key<String> authorization() {
        return Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    }

    /** Opens a stream to the relay. The stream receives no messages until the caller requests them. */
    private ClientCall<byte[], byte[]> open() {
        ClientCall<byte[], byte[]> stream = toRelay.newCall(AdsRelay.STREAM, CallOptions.DEFAULT);
        Metadata headers = new Metadata();
        headers.put(authorization(), "Bearer somebody.elses.token");
        stream.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        atClient.add(new String(response, UTF_8));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        atClient.add(status.getCode() + " " + status.getDescription() + " " + trailers.get(PUSHBACK));
                    }
                },
                headers);
        return stream;
    }

    @Override
    public void onResponse() {
        listenerEvents.add("response");
    }

    @Override
    public void onFailure(String reason) {
        listenerEvents.add(reason);
    }

    @Test
    void messagesStatusAndTrailers_areForwarded_butClientHeadersAreNot() throws Exception {
        ClientCall<byte[], byte[]> stream = open();
        stream.request(10);
        stream.sendMessage("one".getBytes(UTF_8));
        stream.sendMessage("two".getBytes(UTF_8));
        stream.halfClose();
        assertThat(atGateway.take()).isEqualTo("authorization false");
        assertThat(atGateway.take()).isEqualTo("one");
        assertThat(atGateway.take()).isEqualTo("two");
        assertThat(atGateway.take()).isEqualTo("half-closed");
        call.get().sendMessage("three".getBytes(UTF_8));
        assertThat(atClient.take()).isEqualTo("three");
        Metadata trailers = new Metadata();
        trailers.put(PUSHBACK, "7000");
        call.get().close(Status.UNAVAILABLE.withDescription("later"), trailers);
        assertThat(atClient.take()).isEqualTo("UNAVAILABLE later 7000");
        assertThat(listenerEvents)
                .as("closing a stream after a response is not reported as a failure")
                .containsExactly("response");
    }

    @Test
    void aRefusedStream_isReported_butAClientCancellationIsNot() throws Exception {
        open().request(1);
        call.get().close(Status.UNAUTHENTICATED.withDescription("revoked"), new Metadata());
        assertThat(atClient.take()).startsWith("UNAUTHENTICATED revoked");
        assertThat(listenerEvents.take()).isEqualTo("revoked");
        atGateway.clear();

        ClientCall<byte[], byte[]> stream = open();
        assertThat(atGateway.take()).startsWith("authorization");
        stream.cancel("enough", null);
        assertThat(atGateway.take()).isEqualTo("canceled");
        assertThat(listenerEvents).isEmpty();
    }

    /**
     * Verifies that the relay stops reading from the gateway while the relay's client is not ready for more messages.
     */
    @Test
    void aClientThatDoesNotRead_appliesBackpressureToTheGateway() throws Exception {
        ClientCall<byte[], byte[]> client = open();

        assertThat(sendUntilBlocked(client)).isLessThan(MAX_MESSAGES);
    }

    @Test
    void aSlowClientThatCancels_endsTheCallToALostGateway() throws Exception {
        ClientCall<byte[], byte[]> client = open();
        sendUntilBlocked(client);
        gateway.shutdownNow();
        assertThat(toGateway.shutdown().awaitTermination(20, TimeUnit.SECONDS)).isTrue();

        client.cancel("enough", null);

        assertThat(relayedCallEnded).succeedsWithin(20, TimeUnit.SECONDS);
    }

    /** Lets the gateway send responses until flow control stops it, and returns their number. */
    private int sendUntilBlocked(ClientCall<byte[], byte[]> client) throws Exception {
        client.request(1);
        ServerCall<byte[], byte[]> stream = call.get();
        assertThat(atGateway.take()).startsWith("authorization");
        byte[] response = new byte[1 << 16];
        int sent = 0;
        for (int idleRounds = 0; idleRounds < 100 && sent < MAX_MESSAGES; ) {
            if (stream.isReady()) {
                stream.sendMessage(response);
                sent++;
                idleRounds = 0;
            } else {
                idleRounds++;
                // Give any pending HTTP/2 window update from the relay time to reach the gateway. Instead of sleeping,
                // send a message over the same connection and wait until the gateway receives the message.
                client.sendMessage("ping".getBytes(UTF_8));
                assertThat(atGateway.take()).isEqualTo("ping");
            }
        }
        return sent;
    }

    /** Completes {@link #relayedCallEnded} when gRPC closes the relay's stream to the gateway. */
    private final class EndRecorder extends ClientStreamTracer.Factory implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withStreamTracerFactory(this));
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamClosed(Status status) {
                    relayedCallEnded.complete(status);
                }
            };
        }
    }
}
