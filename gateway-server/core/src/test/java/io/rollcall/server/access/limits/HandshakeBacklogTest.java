package io.rollcall.server.access.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A socket's network is the first letter of its name. */
class HandshakeBacklogTest {
    private long seconds;
    private final HandshakeBacklog<Character, String> backlog =
            new HandshakeBacklog<>(Duration.ofSeconds(30), () -> TimeUnit.SECONDS.toNanos(seconds));

    private void add(String... sockets) {
        Stream.of(sockets).forEach(socket -> backlog.add(socket.charAt(0), socket));
    }

    private String takeAll() {
        return Stream.generate(() -> backlog.next(network -> network != 'x'))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a short wait keeps the order,              a1 a2 b1, 3, c1 c2,       a1 b1 c1 a2 c2",
        "the newest network is first,               a1 b1,    4, c1 d1,       d1 c1 b1 a1",
        "the newest socket of a NAT is first,       a1 a2,    4, a3,          a3 a2 a1",
        "a new flood gets one turn,                 a1 b1,    4, c1 c2 c3,    c1 b1 a1 c2 c3",
        "more sockets do not make a network newer,  a1,       4, b1 a2 a3,    b1 a3 a2 a1",
        "a blocked network causes no overload,      x1,       4, a1 b1,       a1 b1"
    })
    void i4_order(String name, String earlier, int wait, String later, String expected) {
        add(earlier.split(" "));
        seconds += wait;
        add(later.split(" "));

        assertThat(takeAll()).isEqualTo(expected);
    }

    @Test
    void i4_aClientThatConnectsAgainAtOnce_isNotAlwaysTheNewest() {
        add("a1", "b1", "c1");
        seconds = 4;
        assertThat(backlog.next(_ -> true)).contains("c1");
        add("c2");

        assertThat(takeAll()).isEqualTo("b1 a1 c2");
    }

    @Test
    void oldAndDisconnectedSockets_expire_andTheirNetworksAreForgotten() {
        add("a1", "d1", "x1");
        seconds = 7;
        add("b1", "c1");
        assertThat(backlog.removeExpired("c1"::equals)).containsExactly("c1");
        seconds = 12;
        assertThat(backlog.removeExpired("d1"::equals)).containsExactly("d1");
        seconds = 30;
        assertThat(backlog.removeExpired(_ -> false)).containsExactlyInAnyOrder("a1", "x1");

        assertThat(takeAll()).isEqualTo("b1");
        assertThat(backlog.hasNext(_ -> true)).isFalse();
    }

    @Test
    void i4_aNetworkThatAlwaysHasAWaitingSocket_doesNotStayLast() {
        add("a1", "d1");
        seconds = 2;
        add("a2", "b1", "c1");
        seconds = 8;
        backlog.removeExpired(_ -> false);

        assertThat(takeAll()).isEqualTo("a2 c1 b1 d1 a1");
    }
}
