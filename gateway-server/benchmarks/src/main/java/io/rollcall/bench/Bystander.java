package io.rollcall.bench;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.ManagedChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.HeartbeatRequest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The only node of the namespace "quiet". It measures how the load of another tenant affects its heartbeats. */
final class Bystander implements Closeable {
    static final String NAMESPACE = "quiet";
    static final Duration PERIOD = Duration.ofMillis(10);

    private final ManagedChannel channel;
    private final GatewayServiceBlockingStub stub;
    private long incarnation;

    Bystander(Path certs, int port) throws IOException {
        channel = Channels.open(certs, NAMESPACE, 1, port);
        stub = GatewayServiceGrpc.newBlockingStub(channel);
    }

    /** Starts a new session. */
    void register() {
        var _ = stub.registerNode(
                Nodes.registration(1).setIncarnation(++incarnation).build());
    }

    /**
     * Returns the namespace's revision. The gateway increments it if this node becomes suspected or its lease expires,
     * so a benchmark can use it to detect both.
     */
    long revision() {
        return stub.getLeader(GetLeaderRequest.getDefaultInstance()).getRevision();
    }

    List<Double> sendHeartbeats(Duration time) {
        long start = System.nanoTime();
        return sendHeartbeatsWhile(() -> System.nanoTime() - start < time.toNanos());
    }

    /**
     * Sends 100 heartbeats per second for as long as the condition holds. Returns the sorted latencies in
     * milliseconds, each measured from the time at which the heartbeat was due.
     *
     * <p>A heartbeat does not wait for the previous reply. Otherwise, replies that each take a little more than 10 ms
     * would build a backlog of many seconds, which no node experiences.
     */
    List<Double> sendHeartbeatsWhile(BooleanSupplier condition) {
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .setNodeId(1)
                .setIncarnation(incarnation)
                .build();
        List<ListenableFuture<Double>> millis = new ArrayList<>();
        for (long due = System.nanoTime(); millis.isEmpty() || condition.getAsBoolean(); due += PERIOD.toNanos()) {
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            millis.add(sendHeartbeat(request, due));
        }
        return millis.stream().map(Futures::getUnchecked).sorted().toList();
    }

    private ListenableFuture<Double> sendHeartbeat(HeartbeatRequest request, long dueNanos) {
        return Futures.transform(
                GatewayServiceGrpc.newFutureStub(channel).heartbeat(request),
                _ -> (System.nanoTime() - dueNanos) / 1e6,
                MoreExecutors.directExecutor());
    }

    static double percentile(List<Double> sorted, int percent) {
        return sorted.get((sorted.size() - 1) * percent / 100);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
