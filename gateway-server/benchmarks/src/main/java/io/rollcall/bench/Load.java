package io.rollcall.bench;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Generates load by calling one gRPC method on several connections, with one connection per node. The calls continue
 * until this object is closed. Closing this object does not close the connections.
 *
 * <p>Requests are encoded in advance and replies are not parsed, because the client shares the CPU with the server.
 */
final class Load implements Closeable {
    private static final Duration RAMP_UP = Duration.ofMillis(300);
    private static final Duration MEASUREMENT_TIME = Duration.ofMillis(1_500);

    private final LongAdder replyCount = new LongAdder();
    private final AtomicReference<@Nullable Status> failure = new AtomicReference<>();
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final MethodDescriptor<byte[], Integer> method;
    private volatile boolean isClosed;
    private int nextConnection;

    private Load(String method) {
        this.method = RawMethod.of(method, RawMethod.LENGTH);
    }

    /** Supplies the encoded request for each connection. */
    interface Requests {
        /** Returns the encoded request to send on the connection with the given zero-based index. */
        byte[] of(int connection);
    }

    /**
     * Starts a closed-loop load that keeps {@code inFlight} calls open on each connection, starting a new call whenever
     * one completes. For a streaming method, each connection has one stream with {@code inFlight} outstanding messages.
     */
    static Load closedLoop(List<ManagedChannel> channels, String method, Requests requests, int inFlight) {
        Load load = new Load(method);
        for (int i = 0; i < channels.size(); i++) {
            if (RawMethod.isStreaming(method)) {
                load.new StreamCaller(channels.get(i), requests.of(i), inFlight).start();
            } else {
                for (int k = 0; k < inFlight; k++) {
                    load.new UnaryCaller(channels.get(i), requests.of(i), true).call();
                }
            }
        }
        return load;
    }

    /**
     * Starts an open-loop load that calls a unary method at a fixed rate, round-robin over the connections, without
     * waiting for replies.
     */
    static Load paced(List<ManagedChannel> channels, String method, Requests requests, int perSecond) {
        Load load = new Load(method);
        Runnable call = () -> {
            int connection = load.nextConnection++ % channels.size();
            load.new UnaryCaller(channels.get(connection), requests.of(connection), false).call();
        };
        load.scheduler.scheduleAtFixedRate(call, 0, 1_000_000 / perSecond, TimeUnit.MICROSECONDS);
        return load;
    }

    /**
     * Warms up the servers, and then compares their CPU time per reply.
     *
     * @param loads for each server, a function that starts the load under which that server is measured
     */
    static Comparison compare(Map<Target, Supplier<Load>> loads, Duration warmUp) throws Exception {
        Comparison.warmUp(loads.keySet(), warmUp, (target, time) -> {
            try (Load load = Objects.requireNonNull(loads.get(target)).get()) {
                load.run(time);
            }
        });
        Comparison comparison = new Comparison();
        loads.forEach((target, supplier) -> comparison.add(target.name(), samples -> {
            try (Load load = supplier.get()) {
                samples.add("CPU per reply, µs", load.cpuMicros(target.server()));
            }
        }));
        return comparison.run();
    }

    /**
     * Measures the server's CPU time per reply, in microseconds.
     *
     * @throws IOException if a call failed
     */
    private double cpuMicros(ServerProcess server) throws IOException, InterruptedException {
        run(RAMP_UP);
        long replies = replyCount.sum();
        long cpu = server.cpuMicros();
        run(MEASUREMENT_TIME);
        return (double) (server.cpuMicros() - cpu) / (replyCount.sum() - replies);
    }

    /**
     * Lets the load run for the given time.
     *
     * @throws IOException if a call failed
     */
    private void run(Duration time) throws IOException, InterruptedException {
        Thread.sleep(time);
        requireSuccess();
    }

    /** Throws an {@link IOException} if any call has failed so far. */
    void requireSuccess() throws IOException {
        Status failed = failure.get();
        if (failed != null) {
            throw new IOException("a call failed: " + failed);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        scheduler.shutdownNow();
    }

    private void recordFailure(Status status) {
        if (!status.isOk() && !isClosed) {
            failure.compareAndSet(null, status);
        }
    }

    /** Makes a unary call, and optionally repeats it after each successful reply. */
    private final class UnaryCaller extends ClientCall.Listener<Integer> {
        private final ManagedChannel channel;
        private final byte[] request;
        private final boolean repeat;

        UnaryCaller(ManagedChannel channel, byte[] request, boolean repeat) {
            this.channel = channel;
            this.request = request;
            this.repeat = repeat;
        }

        void call() {
            ClientCall<byte[], Integer> call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.request(2);
            call.sendMessage(request);
            call.halfClose();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            recordFailure(status);
            if (status.isOk()) {
                replyCount.increment();
                if (repeat && !isClosed) {
                    call();
                }
            }
        }
    }

    /**
     * A stream that sends a new message after each reply. {@code ClientCall} is not thread-safe, so messages are sent
     * only from gRPC callbacks, which never run concurrently.
     */
    private final class StreamCaller extends ClientCall.Listener<Integer> {
        private final ClientCall<byte[], Integer> call;
        private final byte[] request;
        private int initialMessages;

        StreamCaller(ManagedChannel channel, byte[] request, int inFlight) {
            this.request = request;
            this.call = channel.newCall(method, CallOptions.DEFAULT);
            this.initialMessages = inFlight;
        }

        void start() {
            // Copy initialMessages to a local variable before starting the call. Once the call has started, onReady()
            // may decrement the field on another thread.
            int inFlight = initialMessages;
            call.start(this, new Metadata());
            call.request(inFlight);
        }

        @Override
        public void onReady() {
            for (; initialMessages > 0; initialMessages--) {
                call.sendMessage(request);
            }
        }

        @Override
        public void onMessage(Integer length) {
            replyCount.increment();
            if (isClosed) {
                call.cancel("the measurement is over", null);
                return;
            }
            call.sendMessage(request);
            call.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            recordFailure(status);
        }
    }
}
