package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.SharedCases;
import java.net.BindException;
import java.net.SocketException;
import java.util.StringJoiner;
import org.junit.jupiter.params.ParameterizedTest;

class AdvertisedAddressTest {
    private String check = "";

    @ParameterizedTest
    @SharedCases("advertised-addresses")
    void anAddress_isLost_onlyWhileTheMachineLacksOneThatItHad(String host, String checks, String expected) {
        AdvertisedAddress address = new AdvertisedAddress(_ -> {
            if (!check.equals("has")) {
                throw check.equals("error") ? new SocketException("Too many open files") : new BindException();
            }
        });
        StringJoiner results = new StringJoiner(" ");
        for (String next : checks.split(" ", -1)) {
            check = next;
            results.add(address.isLost(next.equals("other") ? "192.0.2.2" : host) ? "lost" : "ok");
        }
        assertThat(results).hasToString(expected);
    }
}
