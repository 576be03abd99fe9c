package io.rollcall.server.access.https;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests which IP addresses are grouped into one network and therefore treated as the same client. */
class ClientNetworkTest {

    @Test
    void addresses_areGroupedByIpv6PrefixOrIpv4Address() {
        assertThat(ClientNetwork.of("2001:db8:1:2::1")).isEqualTo(ClientNetwork.of("2001:db8:1:2:ffff::6"));
        assertThat(ClientNetwork.of("2001:db8:1:2::1")).isNotEqualTo(ClientNetwork.of("2001:db8:1:3::1"));
        assertThat(ClientNetwork.of("192.0.2.1")).isNotEqualTo(ClientNetwork.of("192.0.2.2"));
    }

    @Test
    void linkLocalAddress_ignoresTheZoneId() {
        assertThat(ClientNetwork.of("fe80::1%lo")).isEqualTo(ClientNetwork.of("fe80::2"));
    }
}
