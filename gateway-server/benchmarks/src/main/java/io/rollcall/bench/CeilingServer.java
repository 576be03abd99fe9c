package io.rollcall.bench;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rollcall.server.access.transport.DirectMemory;
import io.rollcall.server.access.transport.NettyDiagnostics;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A minimal gRPC server that shows the best performance (the "ceiling") that any Java server can reach with the
 * gateway's network stack. This server uses mutual TLS, a direct executor and precomputed replies. Unlike the gateway,
 * it verifies no tokens and stores no state.
 *
 * <p>Unary methods reply with filler bytes, and streaming methods echo each message. In addition, each request to the
 * {@link #PUBLISH} method is forwarded to every open {@link #WATCH} stream.
 */
final class CeilingServer {
    static final String NAME = "ceiling";
    static final String READY = "Ceiling ready: ";
    static final String PUBLISH = "Ceiling/Publish";
    static final String WATCH = "Ceiling/Watch";

    private static final int WINDOW = 64;

    private CeilingServer() {}

    /**
     * Runs the server until the process is killed.
     *
     * @param arguments the certificate directory, and the length of unary replies in bytes
     */
    public static void main(String[] arguments) throws Exception {
        // Tune Netty exactly as the gateway does, so that comparing the two servers shows only the cost of the
        // gateway's own code.
        NettyDiagnostics.disable();
        DirectMemory.limit(Long.MAX_VALUE);
        var loops = new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(), EpollIoHandler.newFactory());
        Path certs = Path.of(arguments[0]);
        var tls = GrpcSslContexts.configure(
                        SslContextBuilder.forServer(
                                certs.resolve("gateway/cert.pem").toFile(),
                                certs.resolve("gateway/key.pem").toFile()),
                        SslProvider.OPENSSL)
                .trustManager(certs.resolve("bench/ca.pem").toFile())
                .clientAuth(ClientAuth.REQUIRE)
                .protocols("TLSv1.3")
                .build();
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .channelType(EpollServerSocketChannel.class)
                .bossEventLoopGroup(new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()))
                .workerEventLoopGroup(loops)
                .directExecutor()
                .sslContext(tls)
                .maxConcurrentCallsPerConnection(1024)
                .fallbackHandlerRegistry(new CatchAllRegistry(new byte[Integer.parseInt(arguments[1])]))
                .build()
                .start();
        System.out.println(READY + server.getPort());
        server.awaitTermination();
    }

    /** A registry that accepts any gRPC method name, and creates the method's handler on first use. */
    private static final class CatchAllRegistry extends HandlerRegistry {
        private final Map<String, ServerMethodDefinition<?, ?>> definitions = new ConcurrentHashMap<>();
        private final FanOut watches = new FanOut();
        private final byte[] reply;

        CatchAllRegistry(byte[] reply) {
            this.reply = reply;
        }

        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            return definitions.computeIfAbsent(name, this::define);
        }

        private ServerMethodDefinition<?, ?> define(String name) {
            MethodDescriptor<byte[], byte[]> method = RawMethod.of(name, RawMethod.BYTES);
            return ServerMethodDefinition.create(method, handler(name));
        }

        private ServerCallHandler<byte[], byte[]> handler(String name) {
            return switch (name) {
                case WATCH -> (call, _) -> watches.add(call);
                case PUBLISH -> (call, _) -> new FixedReplyListener(call, reply, watches::send);
                default ->
                    RawMethod.isStreaming(name)
                            ? (call, _) -> new EchoListener(call)
                            : (call, _) -> new FixedReplyListener(call, reply, _ -> {});
            };
        }
    }

    private static final class FixedReplyListener extends ServerCall.Listener<byte[]> {
        private final ServerCall<byte[], byte[]> call;
        private final byte[] reply;
        private final Consumer<byte[]> onRequest;

        FixedReplyListener(ServerCall<byte[], byte[]> call, byte[] reply, Consumer<byte[]> onRequest) {
            this.call = call;
            this.reply = reply;
            this.onRequest = onRequest;
            call.request(2);
        }

        @Override
        public void onMessage(byte[] request) {
            onRequest.accept(request);
        }

        @Override
        public void onHalfClose() {
            call.sendHeaders(new Metadata());
            call.sendMessage(reply);
            call.close(Status.OK, new Metadata());
        }
    }

    private static final class EchoListener extends ServerCall.Listener<byte[]> {
        private final ServerCall<byte[], byte[]> call;

        EchoListener(ServerCall<byte[], byte[]> call) {
            this.call = call;
            call.sendHeaders(new Metadata());
            call.request(WINDOW);
        }

        @Override
        public void onMessage(byte[] message) {
            call.sendMessage(message);
            call.request(1);
        }

        @Override
        public void onHalfClose() {
            call.close(Status.OK, new Metadata());
        }
    }
}
