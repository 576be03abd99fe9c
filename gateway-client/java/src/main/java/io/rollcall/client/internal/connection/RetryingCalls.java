package io.rollcall.client.internal.connection;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Revision;
import io.rollcall.client.internal.concurrent.SharedThreads;
import io.rollcall.client.internal.credentials.Validity;
import io.rollcall.v1.GatewayServiceGrpc;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes gateway calls with a deadline, whose time is divided among the gateway addresses. If the current address is
 * unavailable, or does not respond within its part of the time, the call is also sent to the next address.
 *
 * <p>Every request must therefore be safe to repeat. A registration is safe because it carries a session id (the
 * incarnation), by which the gateway recognizes a repeat. Calls block the calling thread, and interrupting the thread
 * cancels the call.
 */
public final class RetryingCalls {

    private static final Logger log = LoggerFactory.getLogger(RetryingCalls.class);

    /**
     * A call divides its remaining time among the addresses that it has not tried. With many addresses, each would get
     * too little time, so the time is divided into at most this many parts.
     */
    private static final int MAX_SHARES = 3;

    private final ChannelPool pool;
    private final CallLimits limits;
    private final CopyOnWriteArrayList<ReplyObserver> observers = new CopyOnWriteArrayList<>();
    private final ReadPosition position = new ReadPosition();
    private volatile boolean isRefusalUndecided;

    /** A reply, and the channel on which it arrived. */
    record Response<R>(ServerChannel server, R reply) {}

    public RetryingCalls(ChannelPool pool, CallLimits limits) {
        this.pool = pool;
        this.limits = limits;
    }

    public void addObserver(ReplyObserver observer) {
        observers.add(observer);
    }

    public void removeObserver(ReplyObserver observer) {
        observers.remove(observer);
    }

    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, limits.deadline());
    }

    /**
     * Makes a unary call, trying each address in turn. If an address has not responded within its part of the deadline,
     * the next address is tried. The earlier attempt keeps running, because its gateway may only be slow, and the first
     * response completes the call.
     *
     * @param timeout how long to wait for the response. If the client's configured deadline is shorter, the deadline
     *     applies instead.
     * @throws GatewayException if the call was refused or no address responded. If all addresses failed, the
     *     exception {@linkplain Failures#combine combines} their failures.
     */
    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return exchange(method, request, after(deadline(timeout))).reply();
    }

    /** Like {@link #call(MethodDescriptor, Message, Duration)}, but also returns the channel that responded. */
    <Q extends Message, R extends Message> Response<R> exchange(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        try {
            return tryEachAddress(method, request, deadline);
        } catch (GatewayException e) {
            if (Failures.mayBeFixedByRenewal(e) && pool.awaitRenewal(deadline)) {
                return tryEachAddress(method, request, deadline);
            }
            throw e;
        }
    }

    private <Q extends Message, R extends Message> Response<R> tryEachAddress(
            MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        Set<Target> tried = new HashSet<>();
        @Nullable GatewayException bestFailure = null;
        // The channel of the latest attempt. It becomes null when that attempt fails or uses up its part of the
        // deadline, so that the next address is tried.
        @Nullable ServerChannel current = null;
        Deadline shareEnd = deadline;
        try (Attempts<Q, R> attempts = new Attempts<>(method, request)) {
            while (true) {
                if (current == null) {
                    ServerChannel next = pool.preferred();
                    boolean isFirst = bestFailure == null && attempts.isEmpty();
                    if ((isFirst || !deadline.isExpired()) && !tried.contains(next.target())) {
                        CallOptions options = CallOptions.DEFAULT.withDeadline(deadline);
                        attempts.start(next, needsToken(method) ? next.withToken(options) : options);
                        current = next;
                        shareEnd = shareEnd(deadline, next, tried);
                        tried.add(next.target());
                    } else if (attempts.isEmpty()) {
                        throw Objects.requireNonNull(bestFailure);
                    }
                }
                Attempts.Attempt<R> attempt = attempts.awaitNext(current == null ? null : shareEnd);
                if (attempt == null) {
                    recordFailure(Objects.requireNonNull(current), Status.Code.DEADLINE_EXCEEDED, false);
                    current = null;
                    continue;
                }
                ServerChannel server = attempt.server();
                try {
                    R reply = attempt.reply();
                    isRefusalUndecided = false;
                    recordResponse(server, reply);
                    return new Response<>(server, reply);
                } catch (StatusRuntimeException e) {
                    Status.Code code = e.getStatus().getCode();
                    GatewayException failure = server.describe(e);
                    trackRefusal(failure);
                    // Record the failure only for the latest attempt. An earlier attempt was already recorded as failed
                    // when it used up its part of the deadline.
                    if (server == current) {
                        current = null;
                        // If another thread shut down (retired) the channel just before this call, the failure does not
                        // mean that the gateway is unavailable. Allow this call to try the same address again.
                        if (code == Status.Code.UNAVAILABLE
                                && server.isRetired()
                                && failure.retryAfter().isEmpty()) {
                            tried.remove(server.target());
                        }
                        recordFailure(server, code, Failures.isBehind(failure));
                    }
                    if (!needsFailover(code)) {
                        throw failure;
                    }
                    bestFailure = bestFailure == null ? failure : Failures.combine(bestFailure, failure);
                }
            }
        }
    }

    /** An unreachable address decides nothing, and a revocation keeps the mark until it has ended the session. */
    private void trackRefusal(GatewayException failure) {
        if (Failures.mayBeFixedByRenewal(failure)) {
            isRefusalUndecided = true;
        } else if (!failure.isTransient() && !failure.hasReason(Failures.REVOKED)) {
            isRefusalUndecided = false;
        }
    }

    /**
     * Returns whether some gateway has refused the credentials, and a renewal may still replace them or reveal a
     * revocation.
     */
    public boolean isRefusalUndecided() {
        return isRefusalUndecided;
    }

    /** Returns the time at which to try the next address if {@code server} has not responded. */
    private Deadline shareEnd(Deadline deadline, ServerChannel server, Set<Target> tried) {
        int untried = pool.countUntried(server, tried, remaining(deadline).dividedBy(MAX_SHARES));
        return Deadline.after(remaining(deadline).toNanos() / Math.min(untried, MAX_SHARES), TimeUnit.NANOSECONDS);
    }

    private static Duration remaining(Deadline deadline) {
        return Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    static Deadline after(Duration timeout) {
        return Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns the highest revision that the client has seen. */
    public ReadPosition position() {
        return position;
    }

    /**
     * Looks for a fresher gateway if {@code state} is stale, like {@link GatewaySearch#leaveIfStale}. The search may
     * use only a part of the remaining time, so that the read can still be repeated at the new gateway.
     */
    boolean leaveIfStale(ServerChannel server, GatewayState state, Deadline deadline) {
        return pool.search().leaveIfStale(server, state, remaining(deadline).dividedBy(MAX_SHARES));
    }

    /** Returns how long a call would wait for the preferred address before it tried the next one. */
    public Duration firstAttemptTimeout() {
        return remaining(shareEnd(after(deadline()), pool.preferred(), Set.of()));
    }

    /** Returns the client's deadline. */
    public Duration deadline() {
        return limits.deadline();
    }

    /** Returns the shorter of the client's deadline and {@code timeout}. */
    public Duration deadline(Duration timeout) {
        return timeout.compareTo(limits.deadline()) < 0 ? timeout : limits.deadline();
    }

    /** Returns a value that changes whenever a credential file changes. */
    public List<String> credentialStamps() {
        return pool.stamps();
    }

    /** Returns the validity periods of the client's certificate and token. */
    public List<Validity> credentials() {
        return pool.credentials();
    }

    /** Returns whether any gateway address accepts a TCP connection. Blocks for up to the connect timeout of each. */
    public boolean isAnyPortOpen() {
        // A pending TLS handshake already shows that a port is open, so do not probe then. The gateway is probably
        // overloaded, and probes from all of its nodes would add to its backlog.
        return pool.preferred().isAwaitingHandshake()
                || pool.targets().stream().anyMatch(target -> target.acceptsConnections(limits.connectTimeoutMillis()));
    }

    /** Returns the channel that the next call will use. */
    public ServerChannel preferred() {
        return pool.preferred();
    }

    /**
     * Records that the gateway responded, either to a unary call or on a stream. Passes the response's revision to the
     * observers.
     */
    public void recordResponse(ServerChannel server, Message reply) {
        recordSuccess(server);
        Revision revision = Replies.revision(reply);
        String previous = position.advance(revision).getRegistryId();
        if (!previous.isEmpty() && !previous.equals(revision.registryId())) {
            log.warn(
                    "Gateway {} serves registry {}, but earlier responses came from registry {}; resynchronizing."
                            + " If several targets are configured, they must all serve the same registry",
                    server,
                    revision.registryId(),
                    previous);
        }
        observers.forEach(observer -> observer.onReply(revision, reply));
    }

    /**
     * Records that the gateway sent a message, and moves the client's watches to that gateway if it is the preferred
     * one. Does not notify the {@link ReplyObserver}s.
     */
    void recordSuccess(ServerChannel server) {
        recordResponse(server);
        pool.moveWatchesTo(server);
    }

    private void recordResponse(ServerChannel server) {
        server.recordResponse();
        pool.stopConnectingToOthers(server);
        pool.probePrimaryIfDue();
    }

    /**
     * Records a failed call, and fails over to the next address if the gateway was unavailable or did not respond in
     * time.
     *
     * @param isBehind whether the gateway refused the call because its state is too old. The connection is then closed,
     *     because a new connection to the same address may reach another gateway, through a load balancer or a host
     *     name with several IP addresses.
     */
    void recordFailure(ServerChannel server, Status.Code code, boolean isBehind) {
        server.recordFailure(code);
        if (code == Status.Code.UNAVAILABLE && !isBehind) {
            pool.recordUnavailable(server);
        }
        if (needsFailover(code)) {
            pool.failOverFrom(server, isBehind || code == Status.Code.DEADLINE_EXCEEDED);
        } else if (code != Status.Code.CANCELLED) {
            recordResponse(server); // A refusal also shows that the connection works.
        }
        if (isBehind) {
            pool.discard(server);
        }
    }

    /** Records the failure of a stream, and returns the exception that explains it. */
    public GatewayException recordFailure(ServerChannel server, StatusRuntimeException cause) {
        GatewayException failure = server.describe(cause);
        recordFailure(server, cause.getStatus().getCode(), Failures.isBehind(failure));
        return failure;
    }

    private static boolean needsFailover(Status.Code code) {
        return code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED;
    }

    /**
     * Opens a watch stream without a deadline, and passes each message to {@code consumer} until the gateway closes the
     * stream. The next message is requested only after {@code consumer} returns. An exception from {@code consumer}
     * cancels the stream.
     *
     * <p>If a better connection becomes available, this method ends the stream with an exception, so that the caller's
     * retry opens the watch there. That happens if the stream's gateway reports that its state is stale and another
     * gateway has newer state, or if the client's other calls have failed over to another connection.
     *
     * @param firstMessageTimeout how long to wait for the first message
     * @throws GatewayException if the stream broke or was refused. If the address was unavailable or sent no message in
     *     time, the next attempt uses the next address.
     */
    public <Q extends Message, R extends Message> void stream(
            MethodDescriptor<Q, R> method, Q request, Duration firstMessageTimeout, Consumer<R> consumer) {
        ServerChannel server = pool.preferred();
        CallOptions options = server.withToken(CallOptions.DEFAULT);
        Context.CancellableContext call = Context.current().withCancellation();
        Context previous = call.attach();
        AtomicBoolean isMoved = new AtomicBoolean();
        Runnable canceler = () -> {
            isMoved.set(!server.isRetired());
            call.cancel(null);
        };
        // Cancel the stream if its first message does not arrive in time. With a TimeoutException as the cause, gRPC
        // reports the cancellation as DEADLINE_EXCEEDED, so the client fails over as after any other timeout.
        Future<?> timeout = SharedThreads.INSTANCE.schedule(
                () -> call.cancel(new TimeoutException("the stream delivered no message")),
                firstMessageTimeout.toNanos());
        try {
            Channel channel = server.channel();
            server.registerWatch(canceler);
            try (ReplyStream<Q, R> replies =
                    new ReplyStream<>(channel, method, options, Reads.notBefore(position.get(), request))) {
                for (R reply = replies.next(); reply != null; reply = replies.next()) {
                    timeout.cancel(false);
                    recordResponse(server, reply);
                    consumer.accept(reply);
                    failIfStale(server, reply);
                }
            }
        } catch (StatusRuntimeException e) {
            if (isMoved.get() && e.getStatus().getCode() == Status.Code.CANCELLED) {
                throw Failures.from(Status.UNAVAILABLE.withDescription(
                        "gateway " + server + ": calls have failed; moving the watch to another connection"));
            }
            throw recordFailure(server, e);
        } finally {
            timeout.cancel(false);
            server.unregisterStream(canceler);
            call.detach(previous);
            call.cancel(null);
        }
    }

    private void failIfStale(ServerChannel server, Message reply) {
        if (leaveIfStale(server, GatewayState.of(reply), after(deadline()))) {
            throw Status.UNAVAILABLE
                    .withDescription("the gateway's state is stale; switching to another gateway")
                    .asRuntimeException();
        }
    }

    private static boolean needsToken(MethodDescriptor<?, ?> method) {
        return method != GatewayServiceGrpc.getHealthCheckMethod();
    }
}
