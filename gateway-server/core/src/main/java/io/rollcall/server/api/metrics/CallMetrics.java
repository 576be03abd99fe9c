package io.rollcall.server.api.metrics;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Counts calls by method and status code, and measures the duration of unary calls. Calls to methods that do not exist
 * are all counted under the method name {@code unknown}.
 *
 * <p>All meters are created up front, so that recording a call needs no lookup by tags. Thread-safe.
 */
public final class CallMetrics extends ServerStreamTracer.Factory {
    private static final String UNKNOWN = "unknown";

    private final Ticker ticker;
    private final HandlingTimes times;
    private final Map<String, Method> methods = new HashMap<>();
    private final Method unknown;

    /**
     * @param services all gRPC services whose calls are to be measured
     * @param times receives the durations of successful unary calls
     */
    CallMetrics(
            MeterRegistry registry, Collection<ServerServiceDefinition> services, HandlingTimes times, Ticker ticker) {
        this.ticker = ticker;
        this.times = times;
        this.unknown = new Method(registry, UNKNOWN, false);
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
                String name = descriptor.getFullMethodName();
                boolean isTimed = descriptor.getType().clientSendsOneMessage()
                        && descriptor.getType().serverSendsOneMessage();
                methods.put(name, new Method(registry, name, isTimed));
            }
        }
    }

    /** The call counters and the duration timer of one gRPC method. */
    private static final class Method {
        private final Map<Status.Code, Counter> byCode = new EnumMap<>(Status.Code.class);
        private final Timer timer;
        private final boolean isTimed;

        Method(MeterRegistry registry, String name, boolean isTimed) {
            this.isTimed = isTimed;
            this.timer = LatencyHistogram.builder(
                            "rollcall.call.duration",
                            "Duration of unary gRPC calls in seconds, from arrival to completion, by method."
                                    + " Streaming calls are not measured.")
                    .tag("method", name)
                    .register(registry);
            for (Status.Code code : Status.Code.values()) {
                byCode.put(
                        code,
                        Counter.builder("rollcall.calls")
                                .description("Total number of completed gRPC calls, by method and status code.")
                                .tag("method", name)
                                .tag("code", code.name())
                                .register(registry));
            }
        }

        /**
         * Records a completed call, and returns whether its duration should be added to {@link HandlingTimes}. Only
         * successful unary calls qualify. Refused calls would distort the statistics, because the gateway may
         * deliberately delay a refusal.
         */
        boolean recordCompletion(Status.Code code, long elapsedNanos) {
            Objects.requireNonNull(byCode.get(code)).increment();
            if (isTimed) {
                timer.record(elapsedNanos, TimeUnit.NANOSECONDS);
            }
            return isTimed && code == Status.Code.OK;
        }
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        Method method = methods.getOrDefault(fullMethodName, unknown);
        long startNanos = ticker.read();
        return new ServerStreamTracer() {
            @Override
            public void streamClosed(Status status) {
                long elapsedNanos = ticker.read() - startNanos;
                if (method.recordCompletion(status.getCode(), elapsedNanos)) {
                    times.record(elapsedNanos);
                }
            }
        };
    }
}
