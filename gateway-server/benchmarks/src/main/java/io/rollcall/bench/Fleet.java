package io.rollcall.bench;

import com.google.common.util.concurrent.ListenableFuture;
import io.rollcall.bench.HeartbeatStream.ReplyCheck;
import io.rollcall.v1.HeartbeatResponse;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Nodes that are registered with a gateway or with etcd, and that send their heartbeats on streams. */
final class Fleet implements Closeable {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The client libraries send their heartbeats at multiples of this time. */
    private static final Duration GRID = Duration.ofMillis(250);

    private static final Duration MAX_RECOVERY_TIME = Duration.ofMinutes(5);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Map<Integer, Long> acknowledgedAt = new ConcurrentHashMap<>();
    private volatile @Nullable IOException lostSession;
    private volatile boolean isOnGrid;
    private final Nodes nodes;
    private final String method;
    private final Load.Requests heartbeats;
    private final ReplyCheck check;

    private Fleet(Nodes nodes, String method, Load.Requests heartbeats, ReplyCheck check) {
        this.nodes = nodes;
        this.method = method;
        this.heartbeats = heartbeats;
        this.check = check;
    }

    static Fleet register(Target target) throws IOException, InterruptedException {
        if (target.isEtcd()) {
            return ofEtcd(target.nodes());
        }
        target.nodes().register();
        return ofGateway(target.nodes());
    }

    /** Returns a fleet of nodes that use a gateway. The caller must register the nodes itself. */
    static Fleet ofGateway(Nodes nodes) {
        return new Fleet(nodes, HeartbeatBenchmark.KEEP_ALIVE, Nodes::heartbeat, Fleet::isAcknowledgment);
    }

    static Fleet ofEtcd(Nodes nodes) throws IOException, InterruptedException {
        return new Fleet(nodes, Etcd.KEEP_ALIVE, Etcd.registerAll(nodes), Etcd::isRenewed);
    }

    private static boolean isAcknowledgment(byte[] reply) throws IOException {
        return HeartbeatResponse.parseFrom(reply).getStatus().equals("acknowledged");
    }

    int size() {
        return nodes.channels().size();
    }

    /** Opens a stream for the node with the given zero-based index. The node connects first if it has to. */
    HeartbeatStream openStream(int node) {
        return new HeartbeatStream(nodes.channels().get(node), method, heartbeats.of(node), check);
    }

    /** Closes a node's connection once its streams have closed. */
    void disconnect(int node) {
        nodes.channels().get(node).enterIdle();
    }

    /**
     * Starts to send the node's heartbeats, one every five seconds, when the future {@code registration} completes.
     * Returns the same future.
     */
    ListenableFuture<?> keepAliveAfter(ListenableFuture<?> registration, int node) {
        Runnable first = () -> sendHeartbeat(node, openStream(node));
        registration.addListener(() -> scheduleInTurn(node, Duration.ZERO, first), timer);
        return registration;
    }

    /**
     * Chooses when the nodes send their next heartbeats. On the grid, they do so together, like clients whose clocks
     * agree. By default, they are evenly spaced, like clients whose clocks differ, which costs a server more.
     */
    void setOnGrid(boolean value) {
        isOnGrid = value;
    }

    /** Runs the task at the node's place in the interval, but not before the minimum delay has passed. */
    private void scheduleInTurn(int node, Duration minimum, Runnable task) {
        long place = node * INTERVAL.toNanos() / size();
        if (isOnGrid) {
            place -= place % GRID.toNanos();
        }
        long wait = Math.floorMod(place - System.nanoTime() - minimum.toNanos(), INTERVAL.toNanos());
        timer.schedule(task, minimum.toNanos() + wait, TimeUnit.NANOSECONDS);
    }

    private void sendHeartbeat(int node, HeartbeatStream current) {
        HeartbeatStream stream = current.whenClosed().isDone() ? openStream(node) : current;
        stream.send().whenComplete((_, failure) -> {
            if (failure == null) {
                acknowledgedAt.put(node, System.nanoTime());
            } else if (failure instanceof IOException notAcknowledged) {
                lostSession = notAcknowledged;
            }
            scheduleInTurn(node, INTERVAL.dividedBy(2), () -> sendHeartbeat(node, stream));
        });
    }

    /** Waits until each node has had a heartbeat acknowledged after the given {@link System#nanoTime}. */
    void awaitAcknowledgments(long since) throws IOException, InterruptedException {
        while (acknowledgedAt.values().stream().filter(time -> time - since > 0).count() < size()) {
            if (lostSession != null || System.nanoTime() - since > MAX_RECOVERY_TIME.toNanos()) {
                throw new IOException("some nodes receive no acknowledgments", lostSession);
            }
            Thread.sleep(100);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        nodes.close();
    }
}
