package io.rollcall.server.base.alarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Clock;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OpenFilesAlarmTest {
    private static final int LIMIT = 100;
    private static final IOException TOO_MANY_OPEN_FILES =
            new FileSystemException("gateway.yaml", null, "Too many open files");

    private final Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});
    private final AtomicLong open = new AtomicLong(LIMIT);
    private final OpenFilesAlarm alarm = new OpenFilesAlarm(alarms, open::get, LIMIT);

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            alarm.check();
        }
    }

    @Test
    void repeatedFailures_raiseOneAlarm_untilDescriptorsStayFree() {
        for (int i = 0; i < 5; i++) {
            assertThat(OpenFilesAlarm.raiseIfExhausted(
                            alarms, new IllegalArgumentException("bad", TOO_MANY_OPEN_FILES)))
                    .isTrue();
        }
        assertThat(alarms.all()).hasSize(1);
        open.set(LIMIT - OpenFilesAlarm.MIN_FREE_DESCRIPTORS + 1);
        check(10);
        assertThat(alarms.all()).as("too few descriptors are free").hasSize(1);
        open.set(LIMIT - OpenFilesAlarm.MIN_FREE_DESCRIPTORS);
        check(OpenFilesAlarm.CHECKS_TO_CLEAR - 1);
        assertThat(alarms.all()).hasSize(1);
        open.set(LIMIT);
        check(1);
        open.set(0);
        check(OpenFilesAlarm.CHECKS_TO_CLEAR - 1);
        assertThat(alarms.all())
                .as("running out of descriptors again resets the count of healthy checks")
                .hasSize(1);
        check(1);
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void otherFailures_raiseNoAlarm() {
        assertThat(OpenFilesAlarm.raiseIfExhausted(alarms, new NoSuchFileException("gateway.yaml")))
                .isFalse();
        assertThat(OpenFilesAlarm.raiseIfExhausted(alarms, new IOException("Permission denied")))
                .isFalse();
        assertThat(OpenFilesAlarm.raiseIfReportedBy(alarms, new IllegalStateException()))
                .isFalse();
        check(1);
        assertThat(alarms.all()).isEmpty();
    }
}
