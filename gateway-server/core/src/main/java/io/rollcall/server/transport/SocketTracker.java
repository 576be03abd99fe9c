package io.rollcall.server.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.KnownLength;
import io.grpc.ServerTransportFilter;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.rollcall.net.Network;
import io.rollcall.server.error.ReplyBudget;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.IdentityListener;
import io.rollcall.server.watchdog.OutOfMemory;
import io.rollcall.server.watchdog.ThreadHeartbeat;
import io.rollcall.server.watchdog.Watchdog;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each accepted socket, so that the gateway can close connections. gRPC lets a
 * server close a call, but not the underlying connection.
 *
 * <p>Each accepted socket is recorded here before gRPC sets up TLS and HTTP/2 on it. After the handshake, a gRPC
 * transport filter looks up the connection's socket by its local and remote address.
 *
 * <p>Uses the native epoll transport if it is available. This class is thread-safe.
 */
public final class SocketTracker implements AutoCloseable {
    /** How long pending responses may take to flush before the socket is closed forcibly. */
    private static final Duration CLOSE_GRACE_PERIOD = Duration.ofSeconds(1);

    private record AddressPair(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    private static final Attributes.Key<Channel> SOCKET = Attributes.Key.create("rollcall-socket");

    private final int maxConnections;
    private final List<Network> loadBalancers;
    private final IdentityListener listener;
    private final HandshakeFailureReporter failures;
    private final Map<AddressPair, Channel> open = new ConcurrentHashMap<>();
    private final EventLoopGroup acceptor = newEventLoopGroup(1, "gateway-accept");
    private volatile @Nullable ByteBufAllocator allocator;
    /**
     * The event loops for accepted connections. One loop per core is enough, because the loops never block. Netty's
     * default of two per core would be less efficient, because each loop would have less work to do each time it wakes
     * up.
     */
    private final EventLoopGroup eventLoops =
            newEventLoopGroup(Runtime.getRuntime().availableProcessors(), "gateway-net");

    /**
     * @param maxConnections the maximum number of open connections, including those still in the handshake; further
     *     connections are closed
     * @param loadBalancers the networks of load balancers, whose connections must begin with a PROXY protocol header
     * @param listener the listener for connections over the limit and for failed handshakes
     * @param nanos the monotonic clock in nanoseconds, used to rate-limit logging
     */
    public SocketTracker(
            int maxConnections, List<Network> loadBalancers, IdentityListener listener, LongSupplier nanos) {
        this.maxConnections = maxConnections;
        this.loadBalancers = loadBalancers;
        this.listener = listener;
        this.failures = new HandshakeFailureReporter(listener, nanos);
    }

    private static EventLoopGroup newEventLoopGroup(int threads, String name) {
        IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), io);
    }

    EventLoopGroup acceptor() {
        return acceptor;
    }

    EventLoopGroup eventLoops() {
        return eventLoops;
    }

    /** Returns a factory for server channels that track the sockets they accept. */
    ChannelFactory<ServerChannel> serverChannelFactory() {
        return () -> {
            ServerChannel listener =
                    Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
            listener.pipeline().addFirst(new AcceptHandler());
            return listener;
        };
    }

    /**
     * Returns a transport filter that stores each connection's socket in the connection's gRPC attributes, for use by
     * {@link #gracefulClose}. If the connection came through a load balancer, the filter also replaces the remote
     * address with the client's address. This filter must run before all other transport filters.
     */
    ServerTransportFilter socketLookupFilter() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                SocketAddress remote = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                Channel socket = open.get(new AddressPair(connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), remote));
                return socket == null // The socket has already closed.
                        ? connection
                        : connection.toBuilder()
                                .set(SOCKET, socket)
                                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ProxyHeaderHandler.clientAddress(socket, remote))
                                .build();
            }
        };
    }

    /**
     * Returns an action that closes a connection. The action sends GOAWAY (RFC 9113 §6.8), allows up to one second for
     * pending responses, and closes the socket. It is idempotent and never blocks.
     *
     * @param connection the gRPC transport attributes of the connection
     */
    public Runnable gracefulClose(Attributes connection) {
        Channel channel = connection.get(SOCKET);
        return () -> {
            if (channel != null) { // Null if the socket had already closed.
                gracefulClose(channel);
            }
        };
    }

    private static void gracefulClose(Channel channel) {
        // Close the channel in an event loop task, so that writes that are already queued on the loop run first.
        channel.eventLoop().execute(() -> {
            var unusedClose = channel.close();
            var unused = channel.eventLoop()
                    .schedule(() -> closeForcibly(channel), CLOSE_GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        });
    }

    /** Closes the socket directly, bypassing the TLS and HTTP/2 handlers, which would wait for the client. */
    private static void closeForcibly(Channel channel) {
        ChannelHandlerContext firstContext = channel.pipeline().firstContext();
        if (channel.isOpen() && firstContext != null) {
            var unused = firstContext.close();
        }
    }

    /**
     * Returns a {@link ReplyBudget} that checks, before a reply is sent, whether enough direct memory is available for
     * that reply.
     */
    public ReplyBudget replyBudget() {
        return reply -> {
            ByteBufAllocator currentAllocator = allocator;
            if (currentAllocator != null && reply instanceof KnownLength knownLength) {
                DirectMemory.require(currentAllocator, knownLength);
            }
        };
    }

    /**
     * Registers the event loops with the watchdog, which detects hung threads. Each loop reports that it is alive once
     * per second.
     */
    public void registerWith(Watchdog watchdog) {
        watch(watchdog, acceptor, "gateway-accept");
        watch(watchdog, eventLoops, "gateway-net");
    }

    private static void watch(Watchdog watchdog, EventLoopGroup loops, String name) {
        for (EventExecutor loop : loops) {
            ThreadHeartbeat heartbeat = new ThreadHeartbeat(name);
            watchdog.watch(heartbeat);
            var unused = loop.scheduleWithFixedDelay(heartbeat::beat, 0, 1, TimeUnit.SECONDS);
        }
    }

    /** Shuts down the event loops without waiting for them. The server that uses them must be stopped first. */
    @Override
    public void close() {
        var unusedAcceptor = acceptor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        var unused = eventLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    /** The first handler of a server channel. It receives each accepted socket as a message. */
    private final class AcceptHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel channel = (Channel) accepted;
            if (open.size() >= maxConnections) {
                channel.unsafe().closeForcibly(); // close() would fail: the channel has no event loop yet.
                listener.connectionLimitReached(CallIdentity.address(channel.remoteAddress()));
                return;
            }
            AddressPair addresses = new AddressPair(channel.localAddress(), channel.remoteAddress());
            open.put(addresses, channel);
            channel.closeFuture().addListener(closed -> open.remove(addresses, channel));
            channel.pipeline().addFirst(new HandshakeObserver(failures));
            if (isLoadBalancer(channel.remoteAddress())) {
                ProxyHeaderHandler.install(channel);
            }
            context.fireChannelRead(channel);
            allocator = channel.alloc(); // gRPC has set the allocator by now, and all channels share it.
        }

        private boolean isLoadBalancer(SocketAddress remote) {
            return remote instanceof InetSocketAddress address
                    && loadBalancers.stream().anyMatch(network -> network.contains(address.getAddress()));
        }

        /**
         * Exits the process if the exception is an out-of-memory error. If the process kept running, the thread that
         * accepts connections could keep failing, and no tenant could connect.
         */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            OutOfMemory.exitIfOutOfMemory(cause);
            context.fireExceptionCaught(cause);
        }
    }
}
