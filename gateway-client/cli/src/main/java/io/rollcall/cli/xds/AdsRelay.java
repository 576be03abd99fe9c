package io.rollcall.cli.xds;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Proxies xDS streams from local plaintext clients to a gateway. It supports the state-of-the-world variant of the
 * Aggregated Discovery Service (ADS). The clients need no credentials, because the relay's channel to the gateway
 * supplies the credentials. Messages are forwarded without being parsed.
 *
 * <pre>
 *   client A ──stream A──► relay ──stream A──► gateway
 *   client B ──stream B──► relay ──stream B──► gateway
 * </pre>
 *
 * <p>For flow control, the relay reads the next message from the sender only when the receiver is ready for that
 * message. When the gateway closes a stream, the client receives the same status and opens a new stream.
 */
record AdsRelay(Server server, Runnable onClose) implements AutoCloseable {
    static final String SERVICE = "envoy.service.discovery.v3.AggregatedDiscoveryService";
    static final MethodDescriptor<byte[], byte[]> STREAM = MethodDescriptor.newBuilder(
                    new BytesMarshaller(), new BytesMarshaller())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "StreamAggregatedResources"))
            .build();

    private static final int MAX_PORT = 65_535;

    /**
     * The shortest interval at which clients may send keepalive pings to the relay. The relay can allow more frequent
     * pings than the gateway does, because pings to the relay never leave the local machine.
     */
    private static final long MIN_KEEPALIVE_SECONDS = 5;

    /**
     * Notified when the gateway responds on a relayed stream or when a stream fails. The methods may be called on any
     * thread.
     */
    interface Listener {
        /** Called when the gateway sends a message. */
        void onResponse();

        /** Called when a stream fails before the gateway has sent any message on that stream. */
        void onFailure(String reason);
    }

    /** Starts a relay on the loopback address. Port 0 selects a free port. */
    static AdsRelay atPort(int port, Channel gateway, Listener listener) throws IOException {
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("port: " + port + " (expected: 0 to " + MAX_PORT + ")");
        }
        Server server = start(
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
                gateway,
                listener);
        return new AdsRelay(server, () -> {});
    }

    /**
     * Starts a relay on a Unix socket that only the current user may connect to.
     *
     * @throws IllegalArgumentException if the file is in use by another process or is not a socket
     */
    static AdsRelay atSocket(Path file, Channel gateway, Listener listener) throws IOException {
        EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        Runnable shutDownThreads = () -> {
            threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        };
        try {
            PrivateSocket socket = new PrivateSocket(file);
            Server server = socket.bind(address -> start(
                    NettyServerBuilder.forAddress(address)
                            .channelType(NioServerDomainSocketChannel.class)
                            .bossEventLoopGroup(threads)
                            .workerEventLoopGroup(threads),
                    gateway,
                    listener));
            return new AdsRelay(server, () -> {
                socket.delete();
                shutDownThreads.run();
            });
        } catch (IOException | RuntimeException e) {
            shutDownThreads.run();
            throw e;
        }
    }

    private static Server start(NettyServerBuilder builder, Channel gateway, Listener listener) throws IOException {
        return builder.permitKeepAliveTime(MIN_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(ServerServiceDefinition.builder(SERVICE)
                        .addMethod(STREAM, (client, _) -> relay(client, gateway, listener))
                        .build())
                .build()
                .start();
    }

    int port() {
        return server.getPort();
    }

    /** Stops the relay and cancels all streams immediately. */
    @Override
    public void close() {
        server.shutdownNow();
        onClose.run();
    }

    /**
     * Opens a new stream to the gateway, and relays messages between that stream and the client's stream. The client's
     * request headers are not forwarded, so the gateway always sees the relay's own credentials and never a token from
     * the client.
     */
    private static ServerCall.Listener<byte[]> relay(
            ServerCall<byte[], byte[]> client, Channel channel, Listener listener) {
        ClientCall<byte[], byte[]> gateway = channel.newCall(STREAM, CallOptions.DEFAULT);
        FlowControl requests = new FlowControl(gateway::isReady, () -> client.request(1));
        FlowControl responses = new FlowControl(client::isReady, () -> gateway.request(1));
        ClientCall.Listener<byte[]> responseForwarder = new ClientCall.Listener<>() {
            private boolean hasResponded;

            @Override
            public void onHeaders(Metadata headers) {
                client.sendHeaders(new Metadata());
            }

            @Override
            public void onMessage(byte[] response) {
                if (client.isCancelled()) {
                    return;
                }
                hasResponded = true;
                listener.onResponse();
                client.sendMessage(response);
                responses.onForwarded();
            }

            // Also forwards the trailers, which can specify how long the client should wait before retrying.
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (!hasResponded && !status.isOk() && !client.isCancelled()) {
                    listener.onFailure(String.valueOf(status.getDescription()));
                }
                client.close(status, trailers);
            }

            @Override
            public void onReady() {
                requests.requestIfReady();
            }
        };
        gateway.start(responseForwarder, new Metadata());
        client.request(1);
        gateway.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] request) {
                gateway.sendMessage(request);
                requests.onForwarded();
            }

            @Override
            public void onHalfClose() {
                gateway.halfClose();
            }

            @Override
            public void onCancel() {
                gateway.cancel("the client canceled the stream", null);
                // If the connection to the gateway has already closed, grpc-netty 1.85 ignores the cancellation, and
                // keeps the call and its buffered messages until they are requested.
                gateway.request(Integer.MAX_VALUE);
            }

            @Override
            public void onReady() {
                responses.requestIfReady();
            }
        };
    }

    /**
     * Applies backpressure to one direction of a relayed stream. After a message is forwarded, the next message is
     * requested from the sender only when the receiver is ready for that message. Thread-safe.
     */
    private static final class FlowControl {
        private final BooleanSupplier isReceiverReady;
        private final Runnable requestNext;
        private final AtomicBoolean isRequestPending = new AtomicBoolean();

        FlowControl(BooleanSupplier isReceiverReady, Runnable requestNext) {
            this.isReceiverReady = isReceiverReady;
            this.requestNext = requestNext;
        }

        void onForwarded() {
            // Set isRequestPending before checking whether the receiver is ready. If the order were reversed, onReady()
            // could run between the two steps and find the flag still false. The next message would then never be
            // requested, and the stream would stall.
            isRequestPending.set(true);
            requestIfReady();
        }

        void requestIfReady() {
            if (isReceiverReady.getAsBoolean() && isRequestPending.compareAndSet(true, false)) {
                requestNext.run();
            }
        }
    }

    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
