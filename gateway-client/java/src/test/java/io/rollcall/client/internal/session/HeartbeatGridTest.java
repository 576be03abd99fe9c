package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.SharedCases;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class HeartbeatGridTest {
    private final Random random = new Random(1);

    private static Duration seconds(String text) {
        return Duration.ofMillis(new BigDecimal(text).movePointRight(3).longValueExact());
    }

    @ParameterizedTest
    @SharedCases("heartbeat-grid")
    void t3_theWallClock_onlyChoosesAmongTheDelaysWithinTheJitter(String intervalText, String clock, String expected) {
        Duration interval = seconds(intervalText);
        Instant now = Instant.EPOCH.plus(seconds(clock));

        Set<Duration> delays = Stream.generate(() -> HeartbeatGrid.delay(interval, now, random))
                .limit(200)
                .collect(Collectors.toSet());

        assertThat(delays)
                .allSatisfy(delay -> assertThat(delay)
                        .isBetween(
                                interval.multipliedBy(9).dividedBy(10),
                                interval.multipliedBy(11).dividedBy(10)));
        if (expected.equals("any")) {
            assertThat(delays).hasSizeGreaterThan(100);
        } else {
            assertThat(delays)
                    .containsExactlyInAnyOrderElementsOf(Stream.of(expected.split(" "))
                            .map(HeartbeatGridTest::seconds)
                            .toList());
        }
    }

    @Test
    void nodesThatStartTogether_spreadOverTheWholeInterval() {
        Duration interval = Duration.ofSeconds(5);
        int[] nodesAtPoint = new int[20];
        for (int node = 0; node < 2_000; node++) {
            Instant sentAt = Instant.EPOCH;
            for (int heartbeat = 0; heartbeat < 60; heartbeat++) {
                Instant repliedAt = sentAt.plusMillis(3);
                sentAt = repliedAt.plus(HeartbeatGrid.delay(interval, repliedAt, random));
            }
            nodesAtPoint[(int) (sentAt.toEpochMilli() % interval.toMillis() / 250)]++;
        }
        assertThat(nodesAtPoint).doesNotContain(0);
        assertThat(Arrays.stream(nodesAtPoint).max().orElseThrow()).isLessThan(150);
    }
}
