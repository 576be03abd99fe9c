package io.rollcall.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.SharedCases;
import java.net.BindException;
import java.net.SocketException;
import org.junit.jupiter.params.ParameterizedTest;

class AdvertisedAddressTest {
    private String check = "";

    @ParameterizedTest
    @SharedCases("advertised-addresses")
    void eachLoss_isReportedOnce(String host, String checks, int expected) {
        AdvertisedAddress address = new AdvertisedAddress(ip -> {
            if (!check.equals("has")) {
                throw check.equals("error") ? new SocketException("Too many open files") : new BindException();
            }
        });
        int losses = 0;
        for (String next : checks.split(" ", -1)) {
            check = next;
            losses += address.detectLoss(next.equals("other") ? "192.0.2.2" : host) ? 1 : 0;
        }
        assertThat(losses).isEqualTo(expected);
    }
}
