package io.rollcall.server.api.health;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalListener;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.threads.OutOfMemory;
import java.time.Duration;

/**
 * Raises an alarm while calls fail because direct (off-heap) memory is exhausted. This class detects such failures in
 * two ways. As a {@link RefusalListener}, it observes calls that the gateway refuses. As a gRPC stream tracer, it
 * observes calls that fail inside Netty. Thread-safe.
 */
public final class DirectMemoryAlarm extends ServerStreamTracer.Factory implements RefusalListener {
    private static final Subject SUBJECT = Subject.of(AlarmType.DIRECT_MEMORY);
    private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();

    private final Alarms alarms;
    private final Ticker ticker;
    private final ServerStreamTracer sharedTracer = new ServerStreamTracer() {
        @Override
        public void streamClosed(Status status) {
            Throwable cause = status.getCause();
            if (cause != null && OutOfMemory.exitOrRefuse(cause)) {
                raise();
            }
        }
    };
    private volatile long lastFailureNanos;
    private volatile boolean isRaised;

    public DirectMemoryAlarm(Alarms alarms, Ticker ticker) {
        this.alarms = alarms;
        this.ticker = ticker;
    }

    @Override
    public void onRefused(Attributes connection, String method, RefusedException refusal) {
        if (refusal.refusal() == Refusal.OUT_OF_MEMORY) {
            raise();
        }
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return sharedTracer;
    }

    private void raise() {
        lastFailureNanos = ticker.read();
        if (!isRaised) {
            isRaised = true;
            alarms.raise(
                    SUBJECT,
                    "direct (off-heap) memory is exhausted by request and response buffers",
                    "calls that need more memory are refused with OUT_OF_MEMORY or aborted, while other calls continue",
                    "give the gateway more memory, raise -XX:MaxDirectMemorySize if it is set, or lower quota-connections with 'rollcall namespace configure NAMESPACE --set quota-connections=N'");
        }
    }

    /** Clears the alarm once no call has failed for a minute. Call this method every few seconds. */
    public void check() {
        if (isRaised && ticker.read() - lastFailureNanos > QUIET_NANOS) {
            isRaised = false;
            alarms.clear(SUBJECT);
        }
    }
}
