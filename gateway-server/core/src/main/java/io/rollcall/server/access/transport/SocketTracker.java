package io.rollcall.server.access.transport;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.KnownLength;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.util.AttributeKey;
import io.rollcall.net.Network;
import io.rollcall.server.access.auth.IdentityListener;
import io.rollcall.server.base.error.ReplyBudget;
import io.rollcall.server.base.threads.OutOfMemory;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of sockets on one gRPC port, and keeps a reference to each, so that the gateway can close a
 * connection. gRPC itself lets a server close a call, but not the underlying connection.
 *
 * <p>Each accepted socket is recorded here, and waits as a {@link PendingHandshake} until gRPC sets up TLS and HTTP/2
 * on it. After the handshake, gRPC reports the new connection to a transport filter, but does not expose its socket.
 * The filter finds the recorded socket by the connection's local and remote address.
 *
 * <p>This class is thread-safe.
 */
public final class SocketTracker implements AutoCloseable {
    /** How long pending responses may take to flush before the socket is closed forcibly. */
    private static final Duration CLOSE_GRACE_PERIOD = Duration.ofSeconds(1);

    /** The maximum number of open connections on the peer port. Each other gateway needs only one. */
    public static final int MAX_PEER_CONNECTIONS = 128;

    private record AddressPair(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    private static final Attributes.Key<Channel> SOCKET = Attributes.Key.create("rollcall-socket");

    private static final AttributeKey<AddressPair> ADDRESSES = AttributeKey.valueOf(SocketTracker.class, "addresses");

    private final String portName;
    private final int maxConnections;
    private final List<Network> loadBalancers;
    private final IdentityListener listener;
    private final HandshakeFailureReporter failures;
    private final EventLoops eventLoops;
    private final Map<AddressPair, Channel> open = new ConcurrentHashMap<>();
    private final PendingHandshakes pending = new PendingHandshakes();
    private volatile @Nullable ByteBufAllocator allocator;

    private SocketTracker(
            String portName,
            int maxConnections,
            List<Network> loadBalancers,
            IdentityListener listener,
            HandshakeFailureReporter failures,
            EventLoops eventLoops) {
        this.portName = portName;
        this.maxConnections = maxConnections;
        this.loadBalancers = loadBalancers;
        this.listener = listener;
        this.failures = failures;
        this.eventLoops = eventLoops;
    }

    /**
     * Creates the tracker of the node port.
     *
     * @param loops the number of event loops
     * @param maxConnections the maximum number of open connections, including those still in the handshake
     * @param loadBalancers the networks of load balancers, whose connections must begin with a PROXY protocol header
     * @param listener the listener for connections over the limit and for failed handshakes
     * @param ticker the monotonic clock, used to rate-limit logging
     */
    public static SocketTracker forNodes(
            int loops, int maxConnections, List<Network> loadBalancers, IdentityListener listener, Ticker ticker) {
        HandshakeFailureReporter failures = new HandshakeFailureReporter("", listener, ticker);
        return new SocketTracker(
                "node port", maxConnections, loadBalancers, listener, failures, new EventLoops("gateway", loops));
    }

    /**
     * Creates the tracker of the peer port, on which the gateways of a gateway cluster connect to each other. That port
     * has its own threads, so that a gateway that is busy with nodes does not appear hung to the other gateways. See
     * {@link #forNodes} for the parameters.
     */
    public static SocketTracker forPeers(IdentityListener listener, Ticker ticker) {
        HandshakeFailureReporter failures = new HandshakeFailureReporter("peer port: ", listener, ticker);
        EventLoops loops = new EventLoops("gateway-peer", EventLoops.DEFAULT_COUNT);
        return new SocketTracker("peer port", MAX_PEER_CONNECTIONS, List.of(), listener, failures, loops);
    }

    public EventLoops eventLoops() {
        return eventLoops;
    }

    /** Returns the number of connections that were closed because their handshakes could not begin in time. */
    public long shedHandshakes() {
        return failures.shedHandshakes();
    }

    /** Returns a builder for a server whose sockets this tracker manages. */
    public NettyServerBuilder serverBuilder(String host, int port) {
        return NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
                .channelFactory(this::newServerChannel)
                .bossEventLoopGroup(eventLoops.acceptor())
                .workerEventLoopGroup(eventLoops.workers())
                .addTransportFilter(OutOfMemoryGuard.around(socketLookupFilter()));
    }

    private ServerChannel newServerChannel() {
        ServerChannel channel = eventLoops.newServerChannel();
        channel.pipeline().addFirst(new AcceptHandler());
        return channel;
    }

    /**
     * Returns a transport filter that stores each connection's socket in the connection's gRPC attributes, for use by
     * {@link #gracefulClose}. If the connection came through a load balancer, the filter also replaces the remote
     * address with the client's address. This filter must run before all other transport filters.
     */
    private ServerTransportFilter socketLookupFilter() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                SocketAddress remote = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                Channel socket = open.get(new AddressPair(connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), remote));
                Optional.ofNullable(socket).ifPresent(DataFrameCopier::install);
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
            channel.close();
            channel.eventLoop()
                    .schedule(() -> closeForcibly(channel), CLOSE_GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        });
    }

    /**
     * Closes the socket immediately. This bypasses the TLS and HTTP/2 handlers, which would attempt a graceful shutdown
     * and wait for the client.
     */
    static void closeForcibly(Channel channel) {
        ChannelHandlerContext firstContext = channel.pipeline().firstContext();
        if (channel.isOpen() && firstContext != null) {
            firstContext.close();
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

    /** Shuts down the event loops without waiting for them. The server that uses them must be stopped first. */
    @Override
    public void close() {
        // gRPC does not close sockets that are still waiting for their handshakes to begin, because it has not seen
        // them yet. Close them here.
        pending.removeAll().forEach(PendingHandshake::abort);
        eventLoops.close();
    }

    /**
     * The first handler in the pipeline of the listening socket. Netty passes it each newly accepted socket through
     * {@code channelRead}.
     */
    private final class AcceptHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel channel = (Channel) accepted;
            PendingHandshake handshake = new PendingHandshake(channel, eventLoops.nextWorker(), pending, this::refuse);
            if (open.size() >= maxConnections && !evictFor(handshake)) {
                channel.unsafe().closeForcibly(); // close() would fail: the channel has no event loop yet.
                listener.connectionLimitReached(portName, handshake.address());
                return;
            }
            track(handshake);
            channel.pipeline().addFirst(new HandshakeObserver(failures), handshake);
            if (isLoadBalancer(channel.remoteAddress())) {
                ProxyHeaderHandler.install(channel);
            }
            context.fireChannelRead(channel);
            allocator = channel.alloc(); // gRPC has set the allocator by now, and all channels share it.
        }

        /**
         * Tries to make room for a new socket when the port is at its connection limit. Finds the network with the most
         * unfinished handshakes, and closes one of those sockets. Closes nothing if the new client's own network has
         * about as many unfinished handshakes. Returns whether a socket was closed.
         */
        private boolean evictFor(PendingHandshake newcomer) {
            Optional<PendingHandshake> evicted = pending.evictFor(newcomer.client());
            evicted.ifPresent(handshake -> {
                untrack(handshake);
                handshake.abort();
                listener.connectionLimitReached(portName, handshake.address());
            });
            return evicted.isPresent();
        }

        private void refuse(PendingHandshake handshake) {
            if (!handshake.isDisconnected()) {
                failures.shed(handshake.address());
            }
            untrack(handshake);
            handshake.abort();
        }

        private void track(PendingHandshake handshake) {
            Channel channel = handshake.socket();
            AddressPair addresses = new AddressPair(channel.localAddress(), channel.remoteAddress());
            channel.attr(ADDRESSES).set(addresses);
            open.put(addresses, channel);
            pending.add(handshake);
            channel.closeFuture().addListener(_ -> untrack(handshake));
        }

        private void untrack(PendingHandshake handshake) {
            open.remove(handshake.socket().attr(ADDRESSES).get(), handshake.socket());
            pending.remove(handshake);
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
