package io.rollcall.server.api.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.testing.TestTicker;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that the alarm is raised when a call runs out of direct memory, and is cleared after one minute without
 * another such failure.
 */
class DirectMemoryAlarmTest {
    private final TestTicker ticker = new TestTicker();
    private final Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});
    private final DirectMemoryAlarm alarm = new DirectMemoryAlarm(alarms, ticker);

    private void refused(RefusedException refusal) {
        alarm.onRefused(Attributes.EMPTY, "rollcall.v1.GatewayService/GetNodes", refusal);
    }

    private List<AlarmType> raised() {
        return alarms.all().stream()
                .map(Alarm::subject)
                .map(Alarm.Subject::type)
                .toList();
    }

    @Test
    void anOutOfMemoryRefusal_raisesTheAlarm_untilAMinutePassesWithoutOne() {
        refused(Refusal.RATE_EXCEEDED.because("too fast"));
        assertThat(raised()).isEmpty();
        refused(RefusedException.noMemory());
        assertThat(raised()).containsExactly(AlarmType.DIRECT_MEMORY);
        ticker.advance(Duration.ofSeconds(50));
        refused(RefusedException.noMemory());
        ticker.advance(Duration.ofSeconds(50));
        alarm.check();
        assertThat(raised()).as("50 s after the last failure").containsExactly(AlarmType.DIRECT_MEMORY);
        ticker.advance(Duration.ofSeconds(11));
        alarm.check();
        assertThat(raised()).isEmpty();
        refused(RefusedException.noMemory());
        assertThat(raised()).containsExactly(AlarmType.DIRECT_MEMORY);
    }

    @Test
    void anOutOfMemoryErrorInNetty_raisesTheAlarm() {
        var tracer = alarm.newServerStreamTracer("any", new Metadata());
        tracer.streamClosed(Status.OK);
        tracer.streamClosed(Status.UNAVAILABLE.withCause(new IllegalStateException("reset")));
        assertThat(raised()).isEmpty();
        tracer.streamClosed(
                Status.UNKNOWN.withCause(new OutOfMemoryError("Cannot reserve 4194304 bytes of direct buffer memory")));
        assertThat(raised()).containsExactly(AlarmType.DIRECT_MEMORY);
    }
}
