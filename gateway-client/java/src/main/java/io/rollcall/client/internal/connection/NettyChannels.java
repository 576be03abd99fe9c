package io.rollcall.client.internal.connection;

import io.grpc.Deadline;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.internal.PickFirstLoadBalancerProvider;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.client.internal.concurrent.ThreadTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds gRPC channels with a configurable TLS handshake timeout. Netty's default is 10 s, and grpc-netty 1.83 has no
 * setting to change it. This class therefore gives gRPC its own socket factory, and gRPC then requires it to supply the
 * event loops too. All channels share these loops, whose daemon threads end shortly after the last channel has
 * terminated. Thread-safe.
 */
public final class NettyChannels {
    private static final long GLOBAL_THREAD_MILLIS = 200;
    private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(1);

    /** Netty's package name, taken from a class so that it stays correct if Netty is relocated in a shaded jar. */
    private static final String PACKAGE = Channel.class.getPackageName();

    /**
     * Whether Netty's optional epoll library is available. If it is, gRPC sets epoll's socket options, so the sockets
     * must use epoll too.
     */
    private static final boolean HAS_EPOLL = hasEpoll();

    private static final ChannelFactory<Channel> SOCKETS = new ReflectiveChannelFactory<>(
            HAS_EPOLL ? epollClass("EpollSocketChannel").asSubclass(Channel.class) : NioSocketChannel.class);

    private static final ThreadTracker threads = new ThreadTracker("rollcall-network", FastThreadLocalThread::new);
    private static final List<ManagedChannel> channels = new ArrayList<>();
    private static @Nullable EventLoopGroup eventLoops;

    /** The thread that has reported the termination of the latest event loops. */
    private static volatile @Nullable Future<Thread> reporter;

    static {
        // Several jars of gRPC 1.85 have a service file of the same name, and a jar-with-dependencies keeps only one.
        LoadBalancerRegistry balancers = LoadBalancerRegistry.getDefaultRegistry();
        if (balancers.getProvider("pick_first") == null) {
            balancers.register(new PickFirstLoadBalancerProvider());
        }
    }

    private NettyChannels() {}

    static synchronized ManagedChannel build(NettyChannelBuilder builder, Supplier<Duration> handshakeTimeout) {
        if (eventLoops == null) {
            eventLoops = newEventLoops();
            long interval = IDLE_CHECK_INTERVAL.toMillis();
            eventLoops.scheduleWithFixedDelay(NettyChannels::stopIfUnused, interval, interval, TimeUnit.MILLISECONDS);
        }
        // gRPC's default executor would keep its threads for a second after the last channel has terminated.
        ManagedChannel channel = builder.executor(SharedThreads.INSTANCE)
                .offloadExecutor(SharedThreads.INSTANCE)
                .eventLoopGroup(eventLoops)
                .channelFactory(() -> newSocket(handshakeTimeout.get()))
                .build();
        channels.add(channel);
        return channel;
    }

    private static boolean hasEpoll() {
        try {
            return (Boolean) epollClass("Epoll").getMethod("isAvailable").invoke(null);
        } catch (TypeNotPresentException | ReflectiveOperationException missing) {
            return false;
        }
    }

    private static Class<?> epollClass(String name) {
        try {
            return Class.forName(PACKAGE + ".epoll." + name);
        } catch (ClassNotFoundException e) {
            throw new TypeNotPresentException(name, e);
        }
    }

    @SuppressWarnings("deprecation") // The successor of NioEventLoopGroup is missing if an application uses Netty 4.1.
    private static EventLoopGroup newEventLoops() {
        try {
            return HAS_EPOLL
                    ? (EventLoopGroup) epollClass("EpollEventLoopGroup")
                            .getConstructor(ThreadFactory.class)
                            .newInstance(threads)
                    : new NioEventLoopGroup(threads);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create Netty's event loops", e);
        }
    }

    /**
     * Creates a socket with the given TLS handshake timeout. The timeout cannot be set yet, because gRPC adds the TLS
     * handler to the socket only later. The socket therefore sets it when the TLS handler writes the ClientHello, which
     * is just before the handler reads its timeout.
     */
    private static Channel newSocket(Duration handshakeTimeout) {
        Channel socket = SOCKETS.newChannel();
        socket.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object data, ChannelPromise promise) {
                context.write(data, promise);
                SslHandler tls = context.pipeline().get(SslHandler.class);
                if (tls != null) {
                    tls.setHandshakeTimeoutMillis(handshakeTimeout.toMillis());
                    context.pipeline().remove(this);
                }
            }
        });
        return socket;
    }

    /** Waits until the channels that have been shut down have terminated, or the deadline has passed. */
    static void awaitClosedChannels(Deadline deadline) throws InterruptedException {
        List<ManagedChannel> all;
        synchronized (NettyChannels.class) {
            all = List.copyOf(channels);
        }
        for (ManagedChannel channel : all) {
            if (channel.isShutdown()) {
                channel.awaitTermination(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
            }
        }
    }

    /** Stops the event loops if all channels have terminated, and returns the threads that will terminate. */
    static synchronized List<Thread> retire() {
        stopIfUnused();
        return eventLoops == null ? threads.drain() : List.of();
    }

    /** Waits briefly for Netty's global thread, which stays if the application's own use of Netty keeps it busy. */
    static void awaitGlobalThread() throws InterruptedException {
        Future<Thread> thread = reporter;
        reporter = null;
        try {
            if (thread != null) {
                thread.get(GLOBAL_THREAD_MILLIS, TimeUnit.MILLISECONDS).join(GLOBAL_THREAD_MILLIS);
            }
        } catch (ExecutionException | TimeoutException _) {
            // The event loops are still running, which the caller reports.
        }
    }

    private static synchronized void stopIfUnused() {
        channels.removeIf(ManagedChannel::isTerminated);
        if (channels.isEmpty()) {
            stop();
        }
    }

    /** Closes the connections of all clients in this JVM, without waiting. */
    public static synchronized void stop() {
        if (eventLoops != null) {
            // Netty reports the termination on its global executor, whose thread is not a daemon, and would keep the
            // JVM
            // alive for another second. An interrupt makes that thread terminate unless it has other work.
            CompletableFuture<Thread> thread = new CompletableFuture<>();
            reporter = thread;
            eventLoops.terminationFuture().addListener(_ -> {
                Thread.currentThread().interrupt();
                thread.complete(Thread.currentThread());
            });
            eventLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            eventLoops = null;
        }
    }
}
