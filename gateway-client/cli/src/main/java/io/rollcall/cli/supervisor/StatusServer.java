package io.rollcall.cli.supervisor;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.rollcall.net.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * An HTTP server that answers one request per connection, with only a status code.
 *
 * <p>Anyone who reaches the port can hold connections open until there are {@link #MAX_CONNECTIONS} of them. If the
 * server then refused new connections, a load balancer's probes would fail, and it would drop a healthy member. The
 * server closes its oldest connection instead. That is unlikely to be a probe, because a probe takes only a moment.
 *
 * <p>A flood can still block a probe, if that many connections arrive between the probe's connection and its request.
 */
final class StatusServer implements AutoCloseable {
    static final int MAX_CONNECTIONS = 256;

    private final Duration timeout;
    private final ToIntFunction<String> statusOfPath;
    private final EventLoopGroup eventLoop;

    /** The open connections, oldest first. Only the event loop's single thread uses this queue. */
    private final Queue<Channel> connections = new ArrayDeque<>();

    /**
     * @param timeout how long a connection may stay open
     * @param statusOfPath runs on the event loop, and must not block
     */
    StatusServer(HostPort address, Duration timeout, ToIntFunction<String> statusOfPath) throws IOException {
        this.timeout = timeout;
        this.statusOfPath = statusOfPath;
        InetAddress host = InetAddress.getByName(address.host());
        eventLoop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("rollcall-http", true), NioIoHandler.newFactory());
        ChannelFuture bound = new ServerBootstrap()
                .group(eventLoop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        accept(connection);
                    }
                })
                .bind(
                        isLocal(host)
                                ? new InetSocketAddress(host, address.port())
                                : new InetSocketAddress(address.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
    }

    /** A container may advertise the address of its host, which forwards the port to one of the container's own. */
    private static boolean isLocal(InetAddress host) throws SocketException {
        return host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null;
    }

    private void accept(Channel connection) {
        if (connections.size() >= MAX_CONNECTIONS) {
            connections.remove().close();
        }
        connections.add(connection);
        Future<?> deadline = eventLoop.schedule(() -> connection.close(), timeout.toMillis(), TimeUnit.MILLISECONDS);
        connection.closeFuture().addListener(_ -> {
            connections.remove(connection);
            deadline.cancel(false);
        });
        connection.pipeline().addLast(new HttpServerCodec(), new RequestHandler());
    }

    private HttpResponseStatus statusOf(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return HttpResponseStatus.BAD_REQUEST;
        }
        try {
            String path = Objects.requireNonNullElse(new URI(request.uri()).getPath(), "");
            return HttpResponseStatus.valueOf(statusOfPath.applyAsInt(path));
        } catch (URISyntaxException _) {
            return HttpResponseStatus.BAD_REQUEST;
        }
    }

    private final class RequestHandler extends SimpleChannelInboundHandler<HttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
            HttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, statusOf(request));
            HttpUtil.setContentLength(response, 0);
            HttpUtil.setKeepAlive(response, false);
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        /**
         * Closes the connection without logging the error, because load balancers routinely end a probe with a TCP
         * reset.
         */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    @Override
    public void close() {
        eventLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
