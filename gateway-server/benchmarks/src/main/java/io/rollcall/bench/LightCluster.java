package io.rollcall.bench;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The {@link LightMember}s of one namespace, which share an event loop. Must be used by one thread. */
final class LightCluster implements Closeable {
    /**
     * The TLS handshake timeout of the members. It equals the longest time that the real Java client waits for a
     * handshake with a restarted gateway. Netty's default is only 10 s.
     */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofMinutes(2);

    /**
     * The HTTP/2 flow-control window of a member that will simulate the loss of its network (see
     * {@link LightMember#freeze}). With the default window, the member would keep accepting far more data than a
     * machine that has really lost its network.
     */
    private static final int FREEZING_WINDOW_BYTES = 64 << 10;

    private final String namespace;
    private final boolean freezes;
    private final EventLoopGroup loop;
    private final List<LightMember> members = new ArrayList<>();
    private final Multiset<String> events = ConcurrentHashMultiset.create();
    private final AtomicLong maxLagNanos = new AtomicLong();
    private int live;

    /**
     * Creates the members without starting them.
     *
     * @param freezes how {@code failHalf} makes members fail. If true, they go silent but keep their connections open.
     *     If false, they close their connections, as in a crash.
     */
    LightCluster(Path certs, String namespace, int size, List<Integer> ports, boolean freezes) throws IOException {
        this.namespace = namespace;
        this.freezes = freezes;
        loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory(namespace, true), EpollIoHandler.newFactory());
        live = size;
        for (int id = 1; id <= size; id++) {
            List<ManagedChannel> channels = new ArrayList<>();
            for (int port : ports) {
                channels.add(open(certs, id, port));
            }
            members.add(new LightMember(id, channels, loop, events));
        }
    }

    private ManagedChannel open(Path certs, int id, int port) throws IOException {
        // Give each member its own loopback address. The gateway schedules TLS handshakes by source address, so members
        // with a shared address would be treated as one machine.
        int network = namespace.equals(Bystander.NAMESPACE) ? 2 : 1;
        SocketAddress source = new InetSocketAddress("127." + network + "." + id / 256 + "." + id % 256, 0);
        Path credentials = Channels.credentials(certs, namespace, id);
        NettyChannelBuilder builder = Channels.builder(credentials, certs, port)
                .eventLoopGroup(loop)
                .channelFactory(() -> newSocket(source))
                .offloadExecutor(loop)
                .disableRetry();
        if (freezes && id > live / 2) {
            builder.flowControlWindow(FREEZING_WINDOW_BYTES);
        }
        return Channels.withToken(builder, credentials);
    }

    private static Channel newSocket(SocketAddress source) {
        Channel socket = new EpollSocketChannel();
        socket.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void connect(
                    ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                context.connect(remote, source, promise);
            }

            // Sets the TLS handshake timeout while the connection's first message is written. Netty's TLS handler reads
            // the timeout right after this write, so setting it later would have no effect.
            @Override
            public void write(ChannelHandlerContext context, Object data, ChannelPromise promise) {
                context.write(data, promise);
                SslHandler tls = context.pipeline().get(SslHandler.class);
                if (tls != null) {
                    tls.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT.toMillis());
                    context.pipeline().remove(this);
                }
            }
        });
        return socket;
    }

    /** Starts the members at a fixed rate, and returns immediately. */
    void join(int perSecond) {
        for (int index = 0; index < members.size(); index++) {
            members.get(index).joinAfter(Duration.ofSeconds(index).dividedBy(perSecond));
        }
    }

    void failHalf() {
        live = members.size() / 2;
        members.subList(live, members.size()).forEach(freezes ? LightMember::freeze : LightMember::crash);
    }

    /**
     * Returns the members that have not failed, in the order of their IDs.
     *
     * @throws IOException if one of them has expired
     */
    List<LightMember> live() throws IOException {
        List<LightMember> running = members.subList(0, live);
        long expired = running.stream().filter(LightMember::hasExpired).count();
        if (expired > 0) {
            throw new IOException(expired + " live members of the namespace " + namespace + " have expired");
        }
        return running;
    }

    /**
     * Returns whether the cluster has settled. That requires all of the following:
     *
     * <ul>
     * <li>The gateway lists exactly the members that have not failed as active.
     * <li>Each of those members has received the latest revision.
     * <li>Each of them has had a heartbeat acknowledged after {@code time}, which is a value of
     *     {@link System#nanoTime}.
     * </ul>
     */
    boolean hasSettledSince(long time) throws IOException, InterruptedException {
        if (!live().stream().allMatch(member -> member.isAliveSince(time))) {
            return false;
        }
        CompletableFuture<GetStatsResponse> reply =
                members.getFirst().call(GatewayServiceGrpc.getGetStatsMethod(), GetStatsRequest.getDefaultInstance());
        Nodes.await(reply);
        GetStatsResponse stats = reply.join();
        return stats.getActiveNodes() == live && stats.getSuspectedNodes() == 0 && hasSeen(stats.getRevision());
    }

    boolean hasSeen(long revision) throws IOException {
        return live().stream().allMatch(member -> member.hasSeen(revision));
    }

    /** Submits a task to the members' event loop, and records how long the task waits before it runs. */
    void sampleLag() {
        long start = System.nanoTime();
        loop.execute(() -> maxLagNanos.accumulateAndGet(System.nanoTime() - start, Math::max));
    }

    /**
     * Returns the longest wait that {@link #sampleLag} has measured since the previous call. If it is many seconds,
     * members may expire because this process is overloaded, and not because of the gateway.
     */
    double takeMaxLagSeconds() {
        return maxLagNanos.getAndSet(0) / 1e9;
    }

    /**
     * Returns how often the members' watches had to resync and their calls were refused, since the previous call of
     * this method. Refusals are counted by reason.
     */
    Multiset<String> takeEvents() {
        Multiset<String> taken = HashMultiset.create(events);
        taken.forEachEntry(events::remove);
        return taken;
    }

    @Override
    public void close() {
        members.forEach(LightMember::crash);
        loop.shutdownGracefully().awaitUninterruptibly();
    }
}
