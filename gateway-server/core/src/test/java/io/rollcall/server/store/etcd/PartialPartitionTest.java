package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.net.HostPort;
import io.rollcall.server.store.etcd.Gateways.Gateway;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which gateways step down. Gateways are letters, the oldest first. The report {@code a>b} says that a does not reach b, and {@code
 * a!b} that a has b's certificate on its revocation list.
 */
class PartialPartitionTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            all is well,                           abc,  '',              ''
            the youngest of two,                   ab,   a>b b>a,         b
            the youngest whatever its id,          ba,   a>b b>a,         a
            one is cut off,                        abc,  a>b a>c b>a c>a, a
            a closed port,                         abc,  b>a c>a,         a
            no connections outward,                abc,  a>b a>c,         a
            one link,                              abc,  b>a,             b
            all links,                             abc,  a>b b>c c>a,     bc
            two halves,                            abcd, a>c a>d b>c b>d, cd
            the withdrawn one though it is older,  ab,   b!a a>b,         a
            two withdrawn ones of three,           abc,  c!a c!b,         ab
            one remains though all are withdrawn,  ab,   a!b b!a,         b
            the other one has ended,               b,    b>a,             ''
            the other one is about to end,         ab,   b>a ends:a,      ''
            the one that already has,              ab,   a>b down:a,      a
            its own address,                       a,    a>a,             ''
            """)
    void gatewaysStepDown_untilTheOthersReachEachOther(String name, String ids, String reports, String expected) {
        List<Gateway> running = gateways(ids, reports);
        Stream<String> down = running.stream().map(Gateway::id).filter(id -> {
            PartialPartition partition = new PartialPartition(id);
            partition.update(running, 0);
            return isDownAt(5, partition, running);
        });
        assertThat(down.collect(Collectors.joining())).isEqualTo(expected);
    }

    @Test
    void aGatewayStepsDown_afterFiveSecondsInARow_andReturnsAtOnce() {
        PartialPartition partition = new PartialPartition("b");
        List<Gateway> split = gateways("ab", "a>b");
        List<Gateway> healed = gateways("ab", "");
        assertThat(isDownAt(10, partition, split)).isFalse();
        assertThat(isDownAt(13, partition, healed)).isFalse();
        assertThat(isDownAt(14, partition, split)).isFalse();
        assertThat(isDownAt(18, partition, split)).isFalse();
        assertThat(isDownAt(19, partition, split)).isTrue();
        assertThat(isDownAt(19, partition, healed)).isFalse();
    }

    private static boolean isDownAt(int second, PartialPartition partition, List<Gateway> running) {
        partition.update(running, TimeUnit.SECONDS.toNanos(second));
        return partition.hasSteppedDown();
    }

    private static List<Gateway> gateways(String ids, String reports) {
        return ids.chars()
                .mapToObj(Character::toString)
                .map(id -> new Gateway(
                        id,
                        "",
                        "",
                        new HostPort(id, 1),
                        id,
                        "1",
                        StoredFormat.FIRST,
                        Instant.ofEpochSecond(ids.indexOf(id)),
                        null,
                        new Reachability(addresses(reports, id + ">"), addresses(reports, id + "!")),
                        reports.contains("down:" + id),
                        reports.contains("ends:" + id),
                        0,
                        Instant.EPOCH))
                .toList();
    }

    private static Set<String> addresses(String reports, String beginning) {
        return Arrays.stream(reports.split(" "))
                .filter(report -> report.startsWith(beginning))
                .map(report -> report.substring(2) + ":1")
                .collect(Collectors.toSet());
    }
}
