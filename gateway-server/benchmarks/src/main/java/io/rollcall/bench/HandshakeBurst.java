package io.rollcall.bench;

import io.grpc.netty.GrpcSslContexts;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * A program that opens many connections to a gateway at the same time, from the loopback address {@value #SOURCE}. It
 * prints an empty line when the burst starts, and the number of connections that the gateway answered when it is over.
 */
final class HandshakeBurst {
    private static final String SOURCE = "127.0.0.2";
    private static final long TIMEOUT_SECONDS = 60;

    /** The kinds of bursts. */
    enum Kind {
        /** Complete handshakes with a node's certificate. */
        AUTHENTICATED(3_000),
        /** Copies of one ClientHello, which cost the client almost nothing. */
        UNAUTHENTICATED(16_000);

        final int connections;

        Kind(int connections) {
            this.connections = connections;
        }
    }

    private HandshakeBurst() {}

    /** @param arguments the certificate directory, the gateway's port, and the name of a {@link Kind} */
    public static void main(String[] arguments) throws Exception {
        Kind kind = Kind.valueOf(arguments[2]);
        Consumer<Channel> client = kind == Kind.AUTHENTICATED ? tlsClient(Path.of(arguments[0])) : helloSender();
        CountDownLatch open = new CountDownLatch(kind.connections);
        AtomicInteger answered = new AtomicInteger();
        Bootstrap bootstrap = new Bootstrap()
                .group(new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()))
                .channel(NioSocketChannel.class)
                .option(ChannelOption.SO_LINGER, 0) // Otherwise, closed sockets would use up the local ports.
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new AnswerCounter(answered, open));
                    }
                });
        System.out.println();
        InetSocketAddress gateway =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[1]));
        for (int i = 0; i < kind.connections; i++) {
            var connecting = bootstrap.connect(gateway, new InetSocketAddress(SOURCE, 0));
            connecting.addListener(connected -> {
                if (connected.isSuccess()) {
                    client.accept(connecting.channel());
                } else {
                    open.countDown();
                }
            });
        }
        var unused = open.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        System.out.println(answered.get());
        System.exit(0);
    }

    private static Consumer<Channel> tlsClient(Path certs) throws IOException {
        Path node = certs.resolve(Nodes.NAMESPACE).resolve("node-1");
        SslContext tls = GrpcSslContexts.forClient()
                .trustManager(certs.resolve("gateway/ca.pem").toFile())
                .keyManager(
                        node.resolve("cert.pem").toFile(),
                        node.resolve("key.pem").toFile())
                .build();
        return channel -> {
            SslHandler handler = tls.newHandler(channel.alloc(), "localhost", 0);
            handler.setHandshakeTimeoutMillis(0);
            channel.pipeline().addFirst(handler);
        };
    }

    private static Consumer<Channel> helloSender() throws GeneralSecurityException, IOException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        hello.flip();
        return channel -> {
            var unused = channel.writeAndFlush(Unpooled.copiedBuffer(hello));
        };
    }

    /** Counts a connection as answered when it receives its first data, and as finished then or when it closes. */
    private static final class AnswerCounter extends SimpleChannelInboundHandler<Object> {
        private final AtomicInteger answered;
        private final CountDownLatch open;
        private boolean isFinished;

        AnswerCounter(AtomicInteger answered, CountDownLatch open) {
            this.answered = answered;
            this.open = open;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object data) {
            if (!isFinished) {
                answered.incrementAndGet();
            }
            finish();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            finish();
        }

        /** An overloaded gateway may reset a connection, which then does not count as answered. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            finish();
        }

        private void finish() {
            if (!isFinished) {
                isFinished = true;
                open.countDown();
            }
        }
    }
}
