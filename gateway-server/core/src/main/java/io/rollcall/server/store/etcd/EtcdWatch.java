package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.WatchCreateRequest;
import io.rollcall.etcd.WatchGrpc;
import io.rollcall.etcd.WatchProgressRequest;
import io.rollcall.etcd.WatchRequest;
import io.rollcall.etcd.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One watch, which goes on at the next member after a failure, from the revision after the last one reported. A stopped
 * member is silent, and its connection stays open. So the watch asks for a sign of life every second, and leaves a member
 * that gives none.
 *
 * <p>Threads: the timer's sends, gRPC's receive, for one attempt at a time.
 */
final class EtcdWatch implements Etcd.Watching {
    private static final Logger log = LoggerFactory.getLogger(EtcdWatch.class);
    private static final Duration LONGEST_SILENCE = Duration.ofMillis(2_500);
    private static final long SECOND_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 200;

    /** Has a member end the watch when it is cut off from the others: it would report nothing, and be well by itself. */
    private static final ClientInterceptor REQUIRE_LEADER = MetadataUtils.newAttachHeadersInterceptor(requireLeader());

    private final EtcdClient client;
    private final ByteString prefix;
    private final Etcd.Listener listener;
    private final ScheduledExecutorService timer;
    private final ScheduledFuture<?> ticks;
    private long next; // guarded by this, like what follows
    private @Nullable Attempt attempt;
    private boolean isOver;

    EtcdWatch(EtcdClient client, ByteString prefix, long from, Etcd.Listener listener, ScheduledExecutorService timer) {
        this.client = client;
        this.prefix = prefix;
        this.next = from;
        this.listener = listener;
        this.timer = timer;
        this.ticks = timer.scheduleWithFixedDelay(this::tick, SECOND_MILLIS, SECOND_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static Metadata requireLeader() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        return headers;
    }

    void begin() {
        timer.execute(this::connect);
    }

    /** A call to one member. */
    private final class Attempt implements StreamObserver<WatchResponse> {
        private final ManagedChannel member;
        private volatile long heardAt = System.nanoTime();
        private volatile boolean isTaking;
        private @Nullable StreamObserver<WatchRequest> requests;

        Attempt(ManagedChannel member) {
            this.member = member;
        }

        @Override
        public void onNext(WatchResponse response) {
            isTaking = true;
            take(this, response);
            heardAt = System.nanoTime(); // the listener may have waited
            isTaking = false;
        }

        @Override
        public void onError(Throwable failure) {
            log.debug("a watch of etcd has ended", failure);
            failed(this);
        }

        @Override
        public void onCompleted() {
            failed(this);
        }

        boolean isSilent() {
            return !isTaking && System.nanoTime() - heardAt > LONGEST_SILENCE.toNanos();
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

    private void connect() {
        Attempt begun;
        long from;
        synchronized (this) {
            if (isOver || attempt != null) {
                return;
            }
            from = next;
        }
        try {
            begun = new Attempt(client.member());
            synchronized (this) {
                attempt = begun;
            }
            begun.requests = ClientCalls.asyncBidiStreamingCall(
                    ClientInterceptors.intercept(client.authenticated(begun.member), REQUIRE_LEADER)
                            .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT),
                    begun);
            begun.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(prefix)
                            .setRangeEnd(Requests.end(prefix))
                            .setStartRevision(from)
                            .setFragment(true)) // otherwise all that was missed may come in one message
                    .build());
        } catch (EtcdException e) {
            log.debug("etcd cannot be watched", e);
            forget();
            connectSoon();
        }
    }

    private synchronized void forget() {
        attempt = null;
    }

    private void connectSoon() {
        if (!timer.isShutdown()) {
            var unused = timer.schedule(this::connect, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        Attempt present;
        synchronized (this) {
            present = attempt;
        }
        if (present == null) {
            connect();
        } else if (present.isSilent()) {
            log.debug("a member of etcd is silent; the watch goes on at the next one");
            failed(present);
            present.cancel();
        } else {
            present.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    private void failed(Attempt failed) {
        synchronized (this) {
            if (attempt != failed || isOver) {
                return;
            }
            attempt = null;
        }
        client.leave(failed.member);
        connectSoon();
    }

    private void take(Attempt from, WatchResponse response) {
        long expected;
        synchronized (this) {
            if (attempt != from || isOver) {
                return;
            }
            expected = next;
        }
        // A refused watch is reported as created, too.
        if (response.getCanceled()) {
            end(from, response);
        } else if (response.getCreated() && response.getHeader().getRevision() < expected - 1) {
            goneBack(from, expected); // etcd would report nothing up to there, and say nothing
        } else if (response.getEventsCount() > 0) {
            List<Event> events = response.getEventsList();
            listener.changed(events);
            long last = events.get(events.size() - 1).getKv().getModRevision();
            synchronized (this) {
                next = response.getFragment() ? last : last + 1; // the rest of a revision may follow
            }
        }
    }

    /** A member that lags behind the others is at an earlier revision, too: what most of them have agreed on counts. */
    private void goneBack(Attempt from, long expected) {
        try {
            long agreed = client.range(Requests.get(prefix)).getHeader().getRevision();
            if (agreed < expected - 1) {
                close();
                listener.wentBack(agreed);
                return;
            }
        } catch (EtcdException e) {
            log.debug("etcd cannot say how far it is", e);
        }
        failed(from);
        from.cancel();
    }

    private void end(Attempt from, WatchResponse response) {
        if (response.getCompactRevision() > 0) {
            close();
            listener.compacted(response.getCompactRevision());
        } else {
            log.warn("etcd refuses to report changes: {}", response.getCancelReason());
            failed(from);
            from.cancel();
        }
    }

    @Override
    public void close() {
        Attempt last;
        synchronized (this) {
            isOver = true;
            last = attempt;
            attempt = null;
        }
        ticks.cancel(false);
        if (last != null && !timer.isShutdown()) {
            timer.execute(last::cancel);
        }
    }
}
