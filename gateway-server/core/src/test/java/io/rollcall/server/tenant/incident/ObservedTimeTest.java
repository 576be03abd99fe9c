package io.rollcall.server.tenant.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.rollcall.server.tenant.namespace.TestNamespaces;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObservedTimeTest {
    private final TestNamespaces.Store store = new TestNamespaces.Store();

    /**
     * Each number in the first column is a call of {@code extend} at that second. An exclamation mark denotes the first
     * call after the start of a gateway that has no peers.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            0! 10 20 30         | 40  |
            0! 10 40            | 40  |
            0! 10 41 51         | 60  | 10-41
            0! 10 15! 25        | 30  | 10-15
            0! 10 10! 20        | 30  |
            0! 10               | 41  | 10-
            0! 100 200 210      | 300 | 0-100 100-200 210-
            0! 10 9000 20 100   | 100 | 20-100
            """)
    void h5_timeWithoutAnObserver_isAGap(String calls, long now, @Nullable String expected) throws IOException {
        for (String call : Splitter.on(' ').split(calls)) {
            new ObservedTime(store).extend(at(Long.parseLong(call.replace("!", ""))), call.endsWith("!"));
        }

        assertThat(new ObservedTime(store)
                        .gaps(at(now)).stream()
                                .map(gap -> gap.from().getEpochSecond() + "-"
                                        + (gap.until() == null
                                                ? ""
                                                : gap.until().getEpochSecond()))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(expected == null ? "" : expected);
    }

    @ParameterizedTest
    @CsvSource({"5, 10", "50, 50", "99,", "200,"})
    void aNamespace_hasOnlyThePartOfAGapThatFollowsItsCreation(long created, @Nullable Long start) {
        assertThat(new ObservedTime.Gap(at(10), at(100))
                        .after(at(created))
                        .map(gap -> gap.from().getEpochSecond()))
                .isEqualTo(Optional.ofNullable(start));
    }

    @Test
    void aGatewayThatKeepsRestarting_keepsFiftySpans() throws IOException {
        ObservedTime observed = new ObservedTime(store);
        for (int second = 0; second < 60; second++) {
            observed.extend(at(second), true);
        }

        assertThat(observed.since(at(60))).isEqualTo(at(10));
        assertThat(observed.gaps(at(60))).hasSize(49);
    }

    private static Instant at(long second) {
        return Instant.ofEpochSecond(second);
    }
}
