package io.rollcall.client.testing;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.rollcall.client.GatewayClient;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.SessionEnd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A fake gateway with a single namespace, for tests. A test can expire, replace or remove nodes. A test can also make
 * the gateway become unavailable, lose replies or refuse calls. The fake gateway does not check certificates or tokens,
 * and leases never expire on their own. It implements the ready step (B3), refuses members of an earlier epoch (B7),
 * and supports nodes that are not leader-eligible (B8). It reports no leader conflicts.
 *
 * <pre>{@code
 * try (FakeGateway gateway = FakeGateway.start(); GatewayClient client = gateway.client(7)) {
 *     NodeSession session = client.register(NodeDescription.of("10.0.0.7", 5000));
 *     gateway.expire(7);
 * }
 * }</pre>
 *
 * <p>All methods may be called from any thread.
 */
public final class FakeGateway implements AutoCloseable {

    private final FakeNamespace namespace = new FakeNamespace();
    private final FaultInjection faults = new FaultInjection();
    private final FakeService service = new FakeService(namespace, faults);
    private final Server server;
    private final int port;
    private volatile Duration delay = Duration.ZERO;

    private FakeGateway(ServerBuilder<?> builder) {
        try {
            server = builder.directExecutor()
                    .callExecutor(this::delayingExecutor)
                    .addService(service)
                    .build()
                    .start();
            port = server.getPort();
        } catch (IOException e) {
            throw new UncheckedIOException("the fake gateway cannot listen on its port", e);
        }
    }

    /** Starts a fake gateway that listens in plaintext on a free loopback port. */
    public static FakeGateway start() {
        return startAt(0);
    }

    /** Starts a fake gateway that listens in plaintext on the given loopback port. Port 0 selects a free port. */
    public static FakeGateway startAt(int port) {
        return startWith(NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
    }

    /**
     * Starts a fake gateway using the given server builder. Use this method to configure TLS or interceptors, for
     * example.
     */
    public static FakeGateway startWith(ServerBuilder<?> builder) {
        return new FakeGateway(builder);
    }

    /** Returns the address to pass to {@link io.rollcall.client.GatewayClientBuilder#target}. */
    public String target() {
        return "localhost:" + port();
    }

    /** Returns the listening port. The value remains available after {@link #close}. */
    public int port() {
        return port;
    }

    /** Returns a plaintext client that connects to this gateway and acts as node {@code nodeId}. */
    public GatewayClient client(int nodeId) {
        return GatewayClient.builder()
                .target(target())
                .plaintextForTests(nodeId)
                .build();
    }

    /**
     * Sets the heartbeat interval that the gateway tells nodes to use, in its replies to subsequent registrations and
     * heartbeats. The default is 30 s.
     */
    public void heartbeatInterval(Duration interval) {
        namespace.heartbeatInterval(interval);
    }

    /** Sets {@code bootstrap-policy: when-empty} (B4). The default is {@code once}. */
    public void bootstrapWhenEmpty() {
        namespace.bootstrapWhenEmpty();
    }

    /** Expires the node's lease. */
    public void expire(int nodeId) {
        namespace.endSession(nodeId, SessionEnd.SESSION_END_EXPIRED);
    }

    /** Removes the node, as an operator would. */
    public void evict(int nodeId) {
        namespace.endSession(nodeId, SessionEnd.SESSION_END_REMOVED);
    }

    /** Replaces the node's session, as if another process had registered with the same id. */
    public void replace(int nodeId) {
        namespace.replace(nodeId);
    }

    /**
     * Resets the namespace's bootstrap state, as an operator would. This ends every session and increments the epoch.
     */
    public void reset() {
        namespace.reset();
    }

    /** Increments the epoch without ending any session. Clients see the new epoch in responses. */
    public void incrementEpoch() {
        namespace.incrementEpoch();
    }

    /** Discards all state and changes the registry id, like an in-memory gateway that restarts. */
    public void loseState() {
        namespace.loseState();
    }

    /** Saves the current state, like a disk snapshot. See {@link #restoreSnapshot}. */
    public void saveSnapshot() {
        namespace.saveSnapshot();
    }

    /**
     * Simulates a restart from the state saved by {@link #saveSnapshot}. Changes made since then are lost, but the
     * registry id stays the same.
     */
    public void restoreSnapshot() {
        namespace.restoreSnapshot();
    }

    /**
     * Makes reads and watches report that the gateway's state may be outdated by {@code age}, as a real gateway does
     * after it has lost contact with etcd. Open watches receive the age immediately. Zero means that the state is
     * current.
     */
    public void stateAge(Duration age) {
        namespace.stateAge(age);
    }

    /** Fails every open watch stream with UNAVAILABLE. */
    public void breakWatches() {
        namespace.withFeed(FakeFeed::breakAll);
    }

    /** Discards the change history, so that a watcher that resumes from an earlier revision receives a snapshot. */
    public void compactHistory() {
        namespace.withFeed(FakeFeed::compact);
    }

    /**
     * Omits the next change from the watch streams, so that a test can verify that clients detect the gap. A real
     * gateway never omits a change.
     */
    public void skipChange() {
        namespace.withFeed(FakeFeed::skipNext);
    }

    /** Refuses every call until {@link #recover} is called. */
    public void refuse(Status.Code code, String reason) {
        faults.refuse(code, reason, null);
    }

    /**
     * Refuses every call until {@link #recover} is called. Each refusal instructs the client to wait for
     * {@code retryAfter} before retrying.
     */
    public void refuse(Status.Code code, String reason, Duration retryAfter) {
        faults.refuse(code, reason, retryAfter);
    }

    /** Fails every call with UNAVAILABLE until {@link #recover} is called. */
    public void fail() {
        faults.refuse(Status.Code.UNAVAILABLE, "STORE_UNAVAILABLE", null);
    }

    /** Accepts calls but does not respond to them. This continues until {@link #recover} is called. */
    public void stall() {
        faults.stall();
    }

    /** Adds {@code delay} to the response time of each subsequent call. Calling {@link #recover} removes the delay. */
    public void delay(Duration delay) {
        this.delay = delay;
    }

    /** Executes the next {@code count} calls, but fails them with UNAVAILABLE as if the replies were lost. */
    public void loseReplies(int count) {
        faults.loseReplies(count);
    }

    /** Like {@link #loseReplies}, but affects only the next {@code count} registrations. */
    public void loseRegistrationReplies(int count) {
        faults.loseRegistrationReplies(count);
    }

    /** Sets whether heartbeat streams are supported. A legacy gateway supports only unary heartbeats. */
    public void serveStreams(boolean served) {
        service.serveStreams(served);
    }

    /** Breaks the open heartbeat streams without affecting any lease. */
    public void breakStreams() {
        service.breakStreams(null);
    }

    /**
     * Breaks the open heartbeat streams, with an error that tells each client to wait for {@code retryAfter} before
     * retrying.
     */
    public void breakStreams(Duration retryAfter) {
        service.breakStreams(retryAfter);
    }

    /** Clears injected refusals, stalls, delays and lost replies, so that calls succeed again. */
    public void recover() {
        delay = Duration.ZERO;
        faults.recover();
    }

    /**
     * Returns the incarnation (session id) from each of the node's RegisterNode calls, in order. Calls whose replies
     * were lost are included.
     */
    public List<Long> incarnations(int nodeId) {
        return namespace.registrations(nodeId, RegisterNodeRequest::getIncarnation);
    }

    /** Returns the {@code member_of_epoch} field of each RegisterNode request that the node has sent, oldest first. */
    public List<Long> claimedEpochs(int nodeId) {
        return namespace.registrations(nodeId, RegisterNodeRequest::getMemberOfEpoch);
    }

    /** Returns the number of heartbeats from the node that this gateway has acknowledged. */
    public int heartbeatCount(int nodeId) {
        return namespace.heartbeatCount(nodeId);
    }

    /** Returns the number of leader reports that this gateway has processed, whether or not it accepted them. */
    public int leaderReportCount() {
        return namespace.leaderReportCount();
    }

    /**
     * Returns the number of calls and streamed heartbeats that the gateway has refused because of {@link #refuse} or
     * {@link #fail}.
     */
    public int refusalCount() {
        return faults.refusalCount();
    }

    /** Returns the number of heartbeat streams that clients requested, including refused streams. */
    public int requestedStreamCount() {
        return service.requestedStreamCount();
    }

    /** Returns the number of open heartbeat streams. */
    public int openStreamCount() {
        return service.openStreamCount();
    }

    /** Returns whether the node is currently registered. */
    public boolean isRegistered(int nodeId) {
        return namespace.isRegistered(nodeId);
    }

    /** Stops the server and closes all connections immediately. */
    @Override
    public void close() {
        server.shutdownNow();
        try {
            server.awaitTermination();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns the executor on which gRPC runs the tasks of one call, and which postpones those tasks by {@link #delay}.
     * The first task, which starts the call, is not postponed. gRPC submits the task that delivers the request only
     * after the first one has run, so postponing both would double the delay.
     */
    private <Q, R> Executor delayingExecutor(ServerCall<Q, R> call, Metadata headers) {
        AtomicBoolean isStarting = new AtomicBoolean(true);
        return work -> {
            Duration wait = delay;
            if (isStarting.getAndSet(false) || wait.isZero()) {
                work.run();
            } else {
                CompletableFuture.delayedExecutor(wait.toNanos(), TimeUnit.NANOSECONDS)
                        .execute(work);
            }
        };
    }
}
