package io.rollcall.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8, 10.255.255.255, true",
        "10.0.0.0/8, 11.0.0.0, false",
        "10.0.0.128/25, 10.0.0.127, false",
        "10.0.0.128/25, 10.0.0.128, true",
        "10.0.0.7, 10.0.0.7, true",
        "10.0.0.7, 10.0.0.6, false",
        "0.0.0.0/0, 192.0.2.1, true",
        "0.0.0.0/0, ::1, false",
        "::/0, 192.0.2.1, false",
        "fd00::/8, fdff::1, true",
        "fd00::/8, fc00::1, false",
        "[fd00::7], fd00::7, true",
        "::ffff:10.0.0.7, 10.0.0.7, true",
        "::1/128, ::2, false",
    })
    void contains_matchesAddressesWithTheSamePrefix(String network, String address, boolean isContained)
            throws Exception {
        assertThat(Network.parse(network).contains(InetAddress.getByName(address)))
                .isEqualTo(isContained);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "balancer.example", "10.0.0.0/33", "fd00::/129", "10.0.0.0/", "10.0.0.0/8/8", "10.0.0/8"})
    void anInvalidNetwork_isRefused(String text) {
        assertThatThrownBy(() -> Network.parse(text)).isInstanceOf(BadAddressException.class);
    }

    @Test
    void toString_returnsCanonicalCidrNotation() {
        assertThat(Network.parse("FD00:0::/8")).hasToString("fd00::/8");
        assertThat(Network.parse("10.0.0.7")).hasToString("10.0.0.7/32");
    }
}
