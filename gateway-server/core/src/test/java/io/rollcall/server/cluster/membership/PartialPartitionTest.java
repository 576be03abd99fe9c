package io.rollcall.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.net.HostPort;
import io.rollcall.server.store.StorageFormat;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which gateways step down in a partial partition. Gateways are named by letters and listed oldest first. The
 * test cases use this notation:
 *
 * <ul>
 * <li>{@code a>b}: gateway {@code a} cannot reach gateway {@code b}.
 * <li>{@code a!b}: gateway {@code a} has the certificate of {@code b} on its revocation list.
 * <li>{@code ends:a}: gateway {@code a} is shutting down.
 * <li>{@code down:a}: gateway {@code a} has already stepped down.
 * <li>{@code full:a}: gateway {@code a} cannot write its audit log.
 * </ul>
 */
class PartialPartitionTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            no partition,                          abc,  '',              ''
            the younger of two steps down,         ab,   a>b b>a,         b
            age counts rather than the id,         ba,   a>b b>a,         a
            one gateway is isolated,               abc,  a>b a>c b>a c>a, a
            inbound connections are blocked,       abc,  b>a c>a,         a
            outbound connections are blocked,      abc,  a>b a>c,         a
            one link is broken,                    abc,  b>a,             b
            all links are broken,                  abc,  a>b b>c c>a,     bc
            split into two halves,                 abcd, a>c a>d b>c b>d, cd
            revocation outweighs age,              ab,   b!a a>b,         a
            two of three are revoked,              abc,  c!a c!b,         ab
            one remains though all are revoked,    ab,   a!b b!a,         b
            the unreachable peer has exited,       b,    b>a,             ''
            the unreachable peer is shutting down, ab,   b>a ends:a,      ''
            a stepped-down gateway stays down,     ab,   a>b down:a,      a
            a full disk outweighs age,             ab,   a>b full:a,      a
            a gateway cannot reach itself,         a,    a>a,             ''
            """)
    void gatewaysStepDown_untilTheOthersReachEachOther(String name, String ids, String reports, String expected) {
        List<Member> running = gateways(ids, reports);
        Stream<String> down = running.stream().map(Member::id).filter(id -> {
            PartialPartition partition = new PartialPartition(id);
            partition.update(running, 0);
            return isDownAt(5, partition, running);
        });
        assertThat(down.collect(Collectors.joining())).isEqualTo(expected);
    }

    @Test
    void aGateway_stepsDownAfterFiveConsecutiveSeconds_andReturnsImmediately() {
        PartialPartition partition = new PartialPartition("b");
        List<Member> split = gateways("ab", "a>b");
        List<Member> healed = gateways("ab", "");
        assertThat(isDownAt(10, partition, split)).isFalse();
        assertThat(isDownAt(13, partition, healed)).isFalse();
        assertThat(isDownAt(14, partition, split)).isFalse();
        assertThat(isDownAt(18, partition, split)).isFalse();
        assertThat(isDownAt(19, partition, split)).isTrue();
        assertThat(isDownAt(19, partition, healed)).isFalse();
    }

    private static boolean isDownAt(int second, PartialPartition partition, List<Member> running) {
        partition.update(running, TimeUnit.SECONDS.toNanos(second));
        return partition.hasSteppedDown();
    }

    private static List<Member> gateways(String ids, String reports) {
        return ids.chars()
                .mapToObj(Character::toString)
                .map(id -> new Member(
                        id,
                        "",
                        "",
                        new HostPort(id, 1),
                        id,
                        "1",
                        StorageFormat.ETCD.newest(),
                        Instant.ofEpochSecond(ids.indexOf(id)),
                        Map.of(),
                        reports.contains("full:" + id),
                        Set.of(),
                        new Reachability(addresses(reports, id + ">"), addresses(reports, id + "!")),
                        reports.contains("down:" + id),
                        reports.contains("ends:" + id),
                        0,
                        Instant.EPOCH))
                .toList();
    }

    private static Set<String> addresses(String reports, String prefix) {
        return Arrays.stream(reports.split(" "))
                .filter(report -> report.startsWith(prefix))
                .map(report -> report.substring(2) + ":1")
                .collect(Collectors.toSet());
    }
}
