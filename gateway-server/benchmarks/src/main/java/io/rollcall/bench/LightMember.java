package io.rollcall.bench;

import com.google.common.collect.Multiset;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.ReportReadyRequest;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A simulated cluster member that makes the same calls as the Java client, but has no threads of its own and keeps no
 * copy of the node list. It registers, reports ready, sends heartbeats on a stream, and watches. After a failure, it
 * backs off and resumes.
 *
 * <p>Its state is confined to one event loop. The methods that are not private may be called from any thread.
 */
final class LightMember {
    static final String RESYNC = "resync";

    private static final long FIRST_BACKOFF_MILLIS = 250;
    private static final long MAX_BACKOFF_MILLIS = 5_000;
    private static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

    private final int id;
    private final List<ManagedChannel> gateways;
    private final ScheduledExecutorService loop;
    private final Multiset<String> events;

    private volatile ManagedChannel gateway;
    private volatile boolean isReady;
    private volatile boolean isStopped;
    private volatile boolean hasExpired;
    private volatile long acknowledgedAt = System.nanoTime();

    /** The revision that the open watch has reached, or -1 if the watch is disconnected or loads a snapshot. */
    private volatile long revision = -1;

    /**
     * @param gateways a channel to each gateway, which connects when it is first used
     * @param events counts resyncs and the reasons of refusals; must be thread-safe
     */
    LightMember(int id, List<ManagedChannel> gateways, ScheduledExecutorService loop, Multiset<String> events) {
        this.id = id;
        this.gateways = gateways;
        this.loop = loop;
        this.events = events;
        gateway = gateways.get(id % gateways.size());
    }

    void joinAfter(Duration delay) {
        RegisterNodeRequest request =
                Nodes.registration(id).setJoining(true).setNodesLimit(0).build();
        schedule(
                delay.toMillis(),
                () -> new Unary<>(
                                GatewayServiceGrpc.getRegisterNodeMethod(),
                                request,
                                reply -> onRegistered(request, reply))
                        .start());
    }

    private void onRegistered(RegisterNodeRequest request, RegisterNodeResponse reply) {
        new Heartbeats().start();
        new Watch().start();
        ReportReadyRequest ready = ReportReadyRequest.newBuilder()
                .setNodeId(id)
                .setIncarnation(request.getIncarnation())
                .setEpoch(reply.getEpoch())
                .setBootstrapped(reply.getIsBootstrap())
                .build();
        new Unary<>(GatewayServiceGrpc.getReportReadyMethod(), ready, _ -> isReady = true).start();
    }

    /** Repeats a unary call until it succeeds. */
    <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
        CompletableFuture<R> reply = new CompletableFuture<>();
        loop.execute(new Unary<>(method, request, reply::complete)::start);
        return reply;
    }

    HeartbeatRequest heartbeat() {
        return HeartbeatRequest.newBuilder()
                .setNodeId(id)
                .setIncarnation(Nodes.INCARNATION)
                .build();
    }

    /**
     * Returns whether the member is ready, and has had a heartbeat acknowledged after {@code time}, which is a value of
     * {@link System#nanoTime}.
     */
    boolean isAliveSince(long time) {
        return isReady && acknowledgedAt - time > 0;
    }

    boolean hasSeen(long wanted) {
        return revision >= wanted;
    }

    boolean hasExpired() {
        return hasExpired;
    }

    /** Stops sending and reading, but leaves the connection open, as a machine does that loses its network. */
    void freeze() {
        isStopped = true;
    }

    /** Closes the connection without deregistering. */
    void crash() {
        isStopped = true;
        gateways.forEach(ManagedChannel::shutdownNow);
    }

    private void schedule(long millis, Runnable task) {
        Runnable unlessStopped = () -> {
            if (!isStopped) {
                task.run();
            }
        };
        loop.schedule(unlessStopped, millis, TimeUnit.MILLISECONDS);
    }

    /**
     * A gRPC call that is repeated after each failure. If the current gateway is unavailable, the next attempt goes to
     * the next gateway.
     */
    private abstract class RetriedCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private int failures;

        RetriedCall(MethodDescriptor<Q, R> method) {
            this.method = method;
        }

        abstract Q request();

        abstract void onReply(R reply, ClientCall<Q, R> call);

        void onFailure() {}

        final void start() {
            ManagedChannel channel = gateway;
            if (failures > 0) {
                channel.resetConnectBackoff(); // The member has already waited.
            }
            ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT.withExecutor(loop));
            ClientCall.Listener<R> listener = new ClientCall.Listener<>() {
                @Override
                public void onMessage(R reply) {
                    if (!isStopped) {
                        failures = 0;
                        onReply(reply, call);
                        call.request(1);
                    }
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    if (!status.isOk() && !isStopped) {
                        onFailure();
                        retry(channel, status, trailers);
                    }
                }
            };
            call.start(listener, new Metadata());
            call.request(1);
            call.sendMessage(request());
            if (method.getType().clientSendsOneMessage()) {
                call.halfClose();
            }
        }

        private void retry(ManagedChannel failed, Status status, Metadata trailers) {
            Optional<RefusedException> refused = RefusalStatus.refusal(status, trailers);
            if (refused.isEmpty() && status.getCode() == Status.Code.UNAVAILABLE) {
                gateway = gateways.get((gateways.indexOf(failed) + 1) % gateways.size());
            } else {
                events.add(refused.map(it -> it.refusal().name())
                        .orElse(status.getCode().name()));
            }
            long backoff = Math.min(MAX_BACKOFF_MILLIS, FIRST_BACKOFF_MILLIS << Math.min(failures++, 20));
            long requested = Long.parseLong(Objects.requireNonNullElse(trailers.get(PUSHBACK), "0"));
            schedule(Math.max(requested, ThreadLocalRandom.current().nextLong(backoff / 2, backoff)), this::start);
        }
    }

    private final class Unary<Q, R> extends RetriedCall<Q, R> {
        private final Q request;
        private final Consumer<R> onSuccess;

        Unary(MethodDescriptor<Q, R> method, Q request, Consumer<R> onSuccess) {
            super(method);
            this.request = request;
            this.onSuccess = onSuccess;
        }

        @Override
        Q request() {
            return request;
        }

        @Override
        void onReply(R reply, ClientCall<Q, R> call) {
            onSuccess.accept(reply);
        }
    }

    private final class Heartbeats extends RetriedCall<HeartbeatRequest, HeartbeatResponse> {
        Heartbeats() {
            super(GatewayServiceGrpc.getKeepAliveMethod());
        }

        @Override
        HeartbeatRequest request() {
            return heartbeat();
        }

        @Override
        void onReply(HeartbeatResponse reply, ClientCall<HeartbeatRequest, HeartbeatResponse> call) {
            if (reply.getStatus().equals("acknowledged")) {
                acknowledgedAt = System.nanoTime();
                schedule(reply.getHeartbeatIntervalMs(), () -> call.sendMessage(request()));
            } else {
                hasExpired = true;
            }
        }
    }

    private final class Watch extends RetriedCall<WatchNodesRequest, WatchNodesResponse> {
        private final WatchNodesRequest.Builder resumption = WatchNodesRequest.newBuilder();

        Watch() {
            super(WatchHeader.METHOD);
        }

        @Override
        WatchNodesRequest request() {
            return resumption.build();
        }

        @Override
        void onReply(WatchNodesResponse message, ClientCall<WatchNodesRequest, WatchNodesResponse> call) {
            if (message.hasResync()) {
                events.add(RESYNC);
                resumption.clear();
                revision = -1;
            } else if (!message.hasSnapshot() || message.getSnapshot().getComplete()) {
                resumption
                        .setAfterRevision(message.getRevision())
                        .setRegistryId(message.getRegistryId())
                        .setBranch(message.getBranch());
                revision = message.getRevision();
            }
        }

        @Override
        void onFailure() {
            revision = -1;
        }
    }
}
