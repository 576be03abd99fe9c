package io.rollcall.server.admin.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.admin.backend.history.LastHour;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.registry.health.ClusterHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimelineTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final TestClock clock = new TestClock(Instant.EPOCH);
    private final LastHour hour = new LastHour(clock);
    private final SynchronousNamespace nodes = new SynchronousNamespace();

    @Test
    void aStep_beginsWithItsChange_andNotWithItsSamplingInterval() {
        nodes.register(1, 11);
        hour.begin(ALPHA, nodes.state(), List.of());
        for (int second = 1; second <= 36; second++) {
            clock.advance(Duration.ofSeconds(1));
            if (second == 17 || second == 34) {
                nodes.register(second, second);
                LogEntry entry = nodes.entries().getLast();
                hour.committed(
                        ALPHA, nodes.state(), List.of(new LogEntry(entry.change(), 1, entry.cause(), clock.instant())));
            } else if (second % 10 == 0) {
                hour.sample(() -> 0);
            }
        }
        ClusterHealth health = new ClusterHealth(nodes.state(), true, clock.instant());

        assertThat(Timeline.steps(hour.of(ALPHA).orElseThrow(), LastHour.INTERVAL, health, clock.instant()))
                .map(step -> step.ready() + " from " + step.from().getEpochSecond() + " to "
                        + step.until().getEpochSecond())
                .containsExactly("1 from 0 to 17", "2 from 17 to 34", "3 from 34 to 40");
    }
}
