package io.rollcall.client.internal.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.EnrollmentException;
import io.rollcall.net.HostPort;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnrollmentPortsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @ParameterizedTest
    @CsvSource({"1, 0", "3, 0", "9, 0", "1, 3", "3, 3"})
    void silentAddresses_areAllTried_withinOneTimeout(int stored, int fallbacks) {
        AtomicLong nanos = new AtomicLong();
        List<Duration> shares = new ArrayList<>();
        EnrollmentPorts ports = new EnrollmentPorts(Clock.systemUTC(), nanos::get, new Random(1));

        assertThatThrownBy(() ->
                        ports.send(addresses("old", stored), addresses("new", fallbacks), TIMEOUT, (_, share) -> {
                            shares.add(share);
                            nanos.addAndGet(share.toNanos());
                            throw new EnrollmentException(EnrollmentFailures.UNREACHABLE, true, "no response", null);
                        }))
                .hasMessage("no response");

        assertThat(shares).hasSize(stored + fallbacks).allMatch(share -> share.toMillis() > 250);
        assertThat(Duration.ofNanos(nanos.get())).isEqualTo(TIMEOUT);
    }

    private static List<HostPort> addresses(String name, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new HostPort(name + i, 8091))
                .toList();
    }
}
