package io.rollcall.server.store.etcd;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.WatchCreateRequest;
import io.rollcall.etcd.WatchGrpc;
import io.rollcall.etcd.WatchProgressRequest;
import io.rollcall.etcd.WatchRequest;
import io.rollcall.etcd.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An etcd watch that survives the failure of an etcd member. The watch reconnects to the next member and resumes after
 * the last revision that it knows to be complete, from an event or from a progress report.
 *
 * <p>To serve a watch from a past revision, etcd reads every later version of every key, while it holds the lock that
 * all writes need (etcd issue 22264). It delivers 1,000 revisions, and then reads the rest again. A watch that is more
 * than {@link #MAX_BACKLOG} revisions behind therefore ends instead of resuming, and its listener reloads the keys.
 *
 * <p>A hung member keeps its connection open but sends nothing. To detect this, the watch sends a progress request
 * four times per second, and fails over if the member does not respond.
 *
 * <p>Threading: the timer thread sends requests, and gRPC threads receive responses. Only one watch stream
 * ({@link Attempt}) is active at a time.
 */
final class EtcdWatch implements Etcd.WatchHandle {
    private static final Logger log = LoggerFactory.getLogger(EtcdWatch.class);
    private static final long TICK_MILLIS = 250;

    /** The largest number of past etcd revisions that a watch may ask for. */
    static final long MAX_BACKLOG = 10_000;

    /**
     * Adds a header that makes an etcd member cancel the watch when that member has no leader. Without the header, a
     * partitioned member would look healthy but deliver no events.
     */
    static final ClientInterceptor REQUIRE_LEADER = Requests.header("hasleader", "true");

    private final EtcdClient client;
    private final EtcdChannels channels;
    private final ByteString prefix;
    private final Etcd.Listener listener;
    private final ScheduledExecutorService timer;
    private final Executor background;
    private final Duration progressTimeout;
    private final ScheduledFuture<?> ticks;
    private long nextRevision; // this object's lock guards this field and the following ones
    private @Nullable Attempt attempt;
    private boolean isClosed;
    private boolean hasFailed;

    /** @param background an executor whose tasks may block */
    EtcdWatch(
            EtcdClient client,
            EtcdChannels channels,
            ByteString prefix,
            long from,
            Etcd.Listener listener,
            ScheduledExecutorService timer,
            Executor background,
            Duration progressTimeout) {
        this.client = client;
        this.channels = channels;
        this.prefix = prefix;
        this.nextRevision = from;
        this.listener = listener;
        this.timer = timer;
        this.background = background;
        this.progressTimeout = progressTimeout;
        this.ticks = timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** A watch stream to one member. */
    private final class Attempt implements StreamObserver<WatchResponse> {
        private final ManagedChannel member;
        private final long from;
        private volatile long lastResponseAt = System.nanoTime();
        private volatile boolean isDelivering;
        private @Nullable StreamObserver<WatchRequest> requests;
        private boolean wasProgress; // this field and the next one are accessed only while handling a response
        private boolean hasCaughtUp;

        Attempt(ManagedChannel member, long from) {
            this.member = member;
            this.from = from;
        }

        @Override
        public void onNext(WatchResponse response) {
            isDelivering = true;
            handleResponse(this, response);
            // Record the time after handling the response, so that a slow listener does not make the etcd member appear
            // unresponsive.
            lastResponseAt = System.nanoTime();
            isDelivering = false;
        }

        @Override
        public void onError(Throwable failure) {
            log.debug("an etcd watch stream failed", failure);
            failed(this);
        }

        @Override
        public void onCompleted() {
            failed(this);
        }

        /**
         * Returns whether the response is a progress report that can be trusted. A progress report states that the
         * watch has delivered all events up to some revision. While a new watch is still catching up, etcd 3.4.23 may
         * send such a report before it has delivered those events. This method therefore trusts reports only after
         * two of them have arrived without an event in between.
         */
        boolean reportsProgress(WatchResponse response) {
            boolean isProgress = response.getEventsCount() == 0 && !response.getCreated() && !response.getCanceled();
            hasCaughtUp |= isProgress && wasProgress;
            wasProgress = isProgress;
            return isProgress && hasCaughtUp;
        }

        boolean isUnresponsive() {
            return !isDelivering && System.nanoTime() - lastResponseAt > progressTimeout.toNanos();
        }

        void send(WatchRequest request) {
            StreamObserver<WatchRequest> open = requests;
            if (open != null) {
                open.onNext(request);
            }
        }

        void cancel() {
            StreamObserver<WatchRequest> open = requests;
            if (open != null) {
                open.onError(Status.CANCELLED.asRuntimeException());
            }
        }
    }

    /** Starts a stream unless there is one. Runs on the timer's thread, and the next tick repeats a failed attempt. */
    void connect() {
        long from;
        boolean isResuming;
        synchronized (this) {
            if (isClosed || attempt != null) {
                return;
            }
            from = nextRevision;
            isResuming = hasFailed;
        }
        try {
            if (isResuming && endIfFarBehind(from)) {
                return;
            }
            Attempt started = new Attempt(channels.current(), from);
            synchronized (this) {
                attempt = started;
            }
            started.requests = ClientCalls.asyncBidiStreamingCall(
                    ClientInterceptors.intercept(client.authenticated(started.member), REQUIRE_LEADER)
                            .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT),
                    started);
            started.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(prefix)
                            .setRangeEnd(Requests.rangeEnd(prefix))
                            // Since 3.4.38, 3.5.22 and 3.6.2, etcd ignores progress requests while the start
                            // revision is in the future. Start at one that exists, and drop its events. The value 0
                            // means "now".
                            .setStartRevision(from > 1 ? from - 1 : from)
                            .setFragment(true)) // lets etcd split a large backlog into several messages
                    .build());
        } catch (EtcdException e) {
            log.debug("cannot start an etcd watch", e);
            clearAttempt();
        }
    }

    private boolean endIfFarBehind(long from) throws EtcdException {
        long current = client.memberRevision(prefix);
        if (from == 0 || current - from <= MAX_BACKLOG) {
            return false;
        }
        close();
        background.execute(() -> listener.compacted(current));
        return true;
    }

    private synchronized void clearAttempt() {
        attempt = null;
        hasFailed = true;
    }

    private void tick() {
        Attempt current;
        synchronized (this) {
            current = attempt;
        }
        if (current == null) {
            connect();
        } else if (current.isUnresponsive()) {
            log.debug("an etcd member is not responding; resuming the watch on the next member");
            failed(current);
            current.cancel();
        } else {
            current.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    private void failed(Attempt failed) {
        synchronized (this) {
            if (attempt != failed || isClosed) {
                return;
            }
            clearAttempt();
        }
        channels.failOver(failed.member);
    }

    private void handleResponse(Attempt source, WatchResponse response) {
        long expected;
        synchronized (this) {
            if (attempt != source || isClosed) {
                return;
            }
            expected = nextRevision;
        }
        if (source.reportsProgress(response)) {
            long revision = response.getHeader().getRevision();
            listener.progressed(revision);
            resumeAt(Math.max(expected, revision + 1));
        } else if (response.getCanceled()) {
            // Check for a cancellation before checking for a creation. When etcd refuses a watch, its response has both
            // the "canceled" and the "created" flag.
            handleCancellation(source, response);
        } else if (response.getCreated() && response.getHeader().getRevision() < expected - 1) {
            // This etcd member is behind: its revision is lower than one that this watch has already delivered. etcd
            // does not report this as an error. The member would just wait silently until it reached the watch's start
            // revision.
            checkRollback(source, expected);
        } else if (response.getCreated()) {
            notifyConnected(source);
        } else {
            deliver(source, response);
        }
    }

    private void deliver(Attempt source, WatchResponse response) {
        List<Event> events = response.getEventsList();
        int first = Iterables.indexOf(events, event -> event.getKv().getModRevision() >= source.from);
        if (first >= 0) {
            listener.changed(events.subList(first, events.size()));
            long last = events.getLast().getKv().getModRevision();
            // If etcd split its response into fragments, more events of the same revision may follow. In that case, a
            // reconnected watch must deliver that revision again.
            resumeAt(response.getFragment() ? last : last + 1);
        }
    }

    private synchronized void resumeAt(long revision) {
        nextRevision = revision;
    }

    private void notifyConnected(Attempt source) {
        try {
            listener.connected();
        } catch (EtcdException e) {
            log.debug("cannot resume an etcd watch", e);
            failed(source);
            source.cancel();
        }
    }

    /**
     * Handles a member that reports a lower revision than this watch has already delivered. Either the member is
     * lagging, or etcd was rolled back. A linearizable read distinguishes the two cases.
     */
    private void checkRollback(Attempt source, long expected) {
        try {
            long currentRevision =
                    client.range(Requests.get(prefix)).getHeader().getRevision();
            if (currentRevision < expected - 1) {
                close();
                listener.rolledBack(currentRevision);
                return;
            }
        } catch (EtcdException e) {
            log.debug("cannot read etcd's current revision", e);
        }
        failed(source);
        source.cancel();
    }

    private void handleCancellation(Attempt source, WatchResponse response) {
        if (response.getCompactRevision() > 0) {
            close();
            listener.compacted(response.getCompactRevision());
        } else {
            log.warn("etcd canceled the watch: {}", response.getCancelReason());
            failed(source);
            source.cancel();
        }
    }

    @Override
    public void close() {
        Attempt last;
        synchronized (this) {
            isClosed = true;
            last = attempt;
            attempt = null;
        }
        ticks.cancel(false);
        if (last != null && !timer.isShutdown()) {
            timer.execute(last::cancel);
        }
    }
}
