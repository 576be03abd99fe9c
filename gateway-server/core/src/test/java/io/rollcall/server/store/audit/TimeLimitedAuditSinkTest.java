package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.CommandOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class TimeLimitedAuditSinkTest {
    private final List<String> written = new ArrayList<>();
    private final List<IOException> timeouts = new ArrayList<>();
    private final List<Runnable> hanging = new ArrayList<>();
    private final RecordingSink log = new RecordingSink();
    private Executor disk = Runnable::run;
    private final AuditSink sink =
            new TimeLimitedAuditSink(log, write -> disk.execute(write), Duration.ZERO, timeouts::add);

    private final class RecordingSink implements AuditSink {
        private boolean isFull;

        @Override
        public void recordIntent(List<CommandOutcome> outcomes) throws IOException {
            if (isFull) {
                throw new IOException("disk full");
            }
            written.add("intent");
        }

        @Override
        public void retract() {
            written.add("retraction");
        }

        @Override
        public void recordRefusal(CommandOutcome outcome) {}

        @Override
        public void probe() {
            written.add("probe");
        }
    }

    private void recover() {
        hanging.forEach(Runnable::run);
        disk = Runnable::run;
    }

    @Test
    void d2_aWriteThatTimesOut_fails_andIsRetractedWhenItCompletes() throws IOException {
        disk = hanging::add;
        assertThatThrownBy(() -> sink.recordIntent(List.of())).hasMessageContaining("has not completed");
        assertThatThrownBy(() -> sink.recordIntent(List.of())).hasMessageContaining("has not completed");
        assertThatThrownBy(sink::probe).hasMessageContaining("has not completed");
        assertThat(timeouts).as("only the first write waits for the disk").hasSize(1);

        recover();
        sink.probe();
        assertThat(written).containsExactly("intent", "retraction", "probe");
    }

    @Test
    void aRetractionThatTimesOut_isWrittenBeforeTheNextChange() throws IOException {
        sink.recordIntent(List.of());
        disk = hanging::add;
        sink.retract();
        assertThatThrownBy(() -> sink.recordIntent(List.of())).hasMessageContaining("has not completed");

        recover();
        sink.recordIntent(List.of());
        assertThat(written).containsExactly("intent", "retraction", "intent");
    }

    @Test
    void d2_aFailedWrite_throwsItsOwnError() {
        log.isFull = true;
        assertThatThrownBy(() -> sink.recordIntent(List.of()))
                .isInstanceOf(IOException.class)
                .hasMessage("disk full");
        assertThat(timeouts).isEmpty();
    }
}
