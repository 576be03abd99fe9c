package io.rollcall.server.access.transport;

import com.github.benmanes.caffeine.cache.Ticker;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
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
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.base.threads.Watchdog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of one gRPC port: one that accepts connections, and the event loops that serve them. Uses the native
 * epoll transport if it is available. This class is thread-safe.
 */
public final class EventLoops implements AutoCloseable {
    /**
     * One loop per core is enough, because the loops never block. Netty's default of two per core would be less
     * efficient, because each loop would have less work to do each time it wakes up.
     */
    public static final int DEFAULT_COUNT = Runtime.getRuntime().availableProcessors();

    private final String name;
    private final EventLoopGroup acceptor;
    private final EventLoopGroup workers;
    private final List<Worker> loops = new ArrayList<>();
    private int accepted;

    /** An event loop, and the queue that schedules the TLS handshakes on that loop. */
    record Worker(EventLoop loop, HandshakeQueue handshakes) {}

    /**
     * @param name the prefix of the threads' names, to which {@code -accept} and {@code -net} are appended
     * @param count the number of event loops that serve connections
     */
    EventLoops(String name, int count) {
        this.name = name;
        IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        acceptor = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(name + "-accept", true), io);
        workers = new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory(name + "-net", true), io) {
            // Queues an accepted socket instead of registering it with an event loop at once. gRPC sets up TLS and
            // HTTP/2 as soon as a socket is registered, so this delay lets the {@link HandshakeQueue} decide when each
            // handshake begins.
            @Override
            public ChannelFuture register(Channel socket) {
                return PendingHandshake.of(socket).registerInTurn();
            }
        };
        for (EventExecutor loop : workers) {
            loops.add(new Worker((EventLoop) loop, new HandshakeQueue(afterNextPoll(loop), Ticker.systemTicker())));
        }
    }

    /**
     * Returns an executor that delays each task until the event loop has checked its sockets for input again. Tasks
     * must be submitted from that loop's thread.
     *
     * <p>The loop's own {@code execute} method does not guarantee this order. Netty 4.2 keeps running tasks from
     * {@code execute}, including newly added ones, for up to a second before it polls the sockets again. In contrast,
     * it picks up tasks from {@code schedule} only once after each poll. This executor therefore uses {@code schedule}
     * with a delay of zero.
     */
    private static Executor afterNextPoll(EventExecutor loop) {
        return task -> {
            loop.schedule(task, 0, TimeUnit.NANOSECONDS);
        };
    }

    EventLoopGroup acceptor() {
        return acceptor;
    }

    EventLoopGroup workers() {
        return workers;
    }

    ServerChannel newServerChannel() {
        return Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /** Returns the loop for the next accepted socket. Must be called only by the thread that accepts connections. */
    Worker nextWorker() {
        return loops.get(Math.floorMod(accepted++, loops.size()));
    }

    /**
     * Returns a future that completes once every event loop has caught up with its established connections. A loop has
     * caught up when it has processed all the data that had arrived before this method was called. The time until the
     * future completes therefore shows how far the slowest loop lags behind.
     */
    public CompletableFuture<Void> whenCaughtUp() {
        return CompletableFuture.allOf(
                loops.stream().map(worker -> whenCaughtUp(worker.loop())).toArray(CompletableFuture<?>[]::new));
    }

    /** Returns whether any event loop has many TLS handshakes waiting to be processed. */
    public boolean hasHandshakeBacklog() {
        return loops.stream().anyMatch(worker -> worker.handshakes().isCongested());
    }

    /** Like {@link #whenCaughtUp()}, for the loops of several ports. */
    public static CompletableFuture<Void> whenAllCaughtUp(List<EventLoops> ports) {
        return CompletableFuture.allOf(
                ports.stream().map(port -> port.whenCaughtUp()).toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<?> whenCaughtUp(EventLoop loop) {
        CompletableFuture<Boolean> polled = new CompletableFuture<>();
        loop.execute(() -> afterNextPoll(loop).execute(() -> polled.complete(true)));
        return polled;
    }

    /**
     * Registers the threads with the watchdog, which detects hung threads. Each thread reports that it is alive once
     * per second.
     */
    public void registerWith(Watchdog watchdog) {
        watch(watchdog, acceptor, name + "-accept");
        watch(watchdog, workers, name + "-net");
    }

    private static void watch(Watchdog watchdog, EventLoopGroup group, String name) {
        for (EventExecutor loop : group) {
            ThreadHeartbeat heartbeat = new ThreadHeartbeat(name);
            watchdog.watch(heartbeat);
            loop.scheduleWithFixedDelay(heartbeat::beat, 0, 1, TimeUnit.SECONDS);
        }
    }

    /** Shuts down the threads without waiting for them. */
    @Override
    public void close() {
        acceptor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        workers.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
