package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.net.HostPort;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the size of a node's details is computed for quotas and memory use. Also tests interning and port parsing.
 */
class NodeDetailsTest {
    private static final NodeDetails DETAILS =
            new NodeDetails("fd00::7", 5000, List.of("raft", "gossip", "€"), Map.of("zone", "a", "rack", "17"));

    @Test
    void hostCapabilitiesAndMetadata_areCountedInBytes() {
        assertThat(DETAILS.metadataBytes()).isEqualTo(11);
        assertThat(DETAILS.bytes()).isEqualTo(7 + 13 + 11);
    }

    @Test
    void theMemoryEstimate_includesOverheadPerString() {
        int strings = 1 + 3 + 4;
        assertThat(DETAILS.estimatedBytes()).isEqualTo(DETAILS.bytes() + strings * 56);
    }

    @ParameterizedTest
    @CsvSource({"1,1", "65535,65535", "0,0", "65536,0", "-1,0", "+80,0", "08,8", "port,0", "'',0"})
    void aPort_isADecimalNumberFrom1To65535(String text, int port) {
        assertThat(HostPort.parsePort(text).orElse(0)).isEqualTo(port);
    }

    /** Returns details made of new string instances, as if the strings had been parsed from a request. */
    private static NodeDetails received(String zone) {
        return new NodeDetails(
                new String("10.0.0.1"),
                5000,
                List.of(new String("raft")),
                Map.of(new String("zone"), new String(zone), new String("version"), new String("1.4.2")));
    }

    @Test
    void valuesThatNodesHaveInCommon_areInterned() {
        NodeDetails first = received("eu-1a");
        NodeDetails same = received("eu-1a");
        assertThat(same.capabilities()).isSameAs(first.capabilities());
        assertThat(same.metadata()).isSameAs(first.metadata());

        NodeDetails otherZone = received("eu-1b");
        assertThat(otherZone.metadata().get("version"))
                .isSameAs(first.metadata().get("version"));
        assertThat(otherZone.metadata()).containsEntry("zone", "eu-1b");
    }

    /** Verifies that large values are not deduplicated, because caching them would use too much memory. */
    @Test
    void longStringsAndLargeMaps_areNotInterned() {
        String note = "x".repeat(65);
        assertThat(received(note).metadata())
                .isEqualTo(received(note).metadata())
                .isNotSameAs(received(note).metadata());
        Map<String, String> large = IntStream.range(0, 17).boxed().collect(Collectors.toMap(i -> "k" + i, _ -> "v"));
        assertThat(new NodeDetails("10.0.0.1", 5000, List.of(), large).metadata())
                .isNotSameAs(new NodeDetails("10.0.0.1", 5000, List.of(), large).metadata());
    }

    /** The stores load nodes through this constructor, so stricter rules must not make a store unreadable. */
    @Test
    void aHostThatRegistrationRefuses_canStillBeLoaded() {
        for (String host : List.of("0.0.0.0", "::", "10.0.0.256")) {
            assertThat(new NodeDetails(host, 5000, List.of(), Map.of()).host()).isEqualTo(host);
        }
    }
}
