package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.net.Host;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.advice.UnreachableAddresses;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gateway's machine has the address 10.0.0.1. */
class UnreachableAddressesTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();
    private final UnreachableAddresses addresses = new UnreachableAddresses(
            ip -> !ip.isLoopbackAddress() && !Host.of(ip).equals("10.0.0.1"));

    /** Each node is given as its advertised host and its source address. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 127.0.0.1 | 10.0.0.2 10.0.0.2    | node 1 advertises the loopback address 127.0.0.1
            localhost 10.0.0.1  | db.example 10.0.0.2  | node 1 advertises the loopback address localhost
            ::1 0:0:0:0:0:0:0:1 | fd00::2 fe80::2%eth9 | node 1 advertises the loopback address ::1
            127.0.0.1 127.0.0.1 | 10.0.0.2 127.0.0.1   | node 1 advertises the loopback address 127.0.0.1
            10.0.0.1 127.0.0.1  | 127.0.0.1 10.0.0.2   | node 2 advertises the loopback address 127.0.0.1
            127.0.0.1 127.0.0.1 | 127.0.1.1 10.0.0.2   | nodes 1 and 2 advertise loopback addresses
            127.0.0.1 127.0.0.1 | 127.0.0.2 127.0.0.1  |
            127.0.0.1 127.0.0.1 | 10.0.0.1 127.0.0.1   |
            127.0.0.1 127.0.0.1 | 192.0.2.1 10.0.0.1   |
            127.0.0.1 127.0.0.1 | db.example 127.0.0.1 |
            10.0.0.1 127.0.0.1  | 10.0.0.2 10.0.0.2    |
            """)
    void aLoopbackAddress_isAWarning_whileANodeIsRemote(String first, String second, @Nullable String summary) {
        register(1, first, Map.of());
        register(2, second, Map.of());

        assertThat(addresses.find(alpha.state()))
                .map(Issue::summary)
                .isEqualTo(summary == null ? List.of() : List.of(summary));
        alpha.expire(2);
        assertThat(addresses.find(alpha.state())).isEmpty();
    }

    @Test
    void aLostAddress_isAWarning_onlyForTheNodeThatReportsIt() {
        register(1, "10.0.0.2 10.0.0.3", Map.of(SupervisorStatus.UNREADY_REASON_KEY, "compacting"));
        register(
                2,
                "10.0.0.2 10.0.0.3",
                Map.of(SupervisorStatus.UNREADY_REASON_KEY, SupervisorStatus.ADDRESS_LOST + "10.0.0.2"));

        assertThat(addresses.findFor(1, alpha.state())).isEmpty();
        assertThat(addresses.findFor(2, alpha.state()))
                .isEqualTo(addresses.find(alpha.state()))
                .map(Issue::summary)
                .containsExactly("node 2 advertises the address 10.0.0.2, which its machine has lost");
    }

    @Test
    void aLostAddress_doesNotShowThatANodeIsRemote() {
        register(1, "127.0.0.1 127.0.0.1", Map.of());
        register(
                2,
                "10.0.0.2 127.0.0.1",
                Map.of(SupervisorStatus.UNREADY_REASON_KEY, SupervisorStatus.ADDRESS_LOST + "10.0.0.2"));

        assertThat(addresses.find(alpha.state())).map(Issue::cause).containsExactly("address_lost");
    }

    private void register(int id, String hostAndSource, Map<String, String> metadata) {
        String[] words = hostAndSource.split(" ", 2);
        NodeDetails details = new NodeDetails(words[0], 5000, List.of(), metadata).withSourceAddress(words[1]);
        alpha.register(id, id, 0, NodeRole.INELIGIBLE, details);
    }
}
