package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the detection of etcd versions with a bug that can revoke a lease even though the lease was renewed. The
 * expected results come from etcd's release notes.
 */
class EtcdVersionTest {
    @ParameterizedTest
    @CsvSource({
        "3.3.27, true",
        "3.4.23, true",
        "3.4.30, true",
        "3.4.31, false",
        "3.5.12, true",
        "3.5.13, false",
        "3.5.13-rc.0, false",
        "3.6.0, false",
        "4.0.0, false",
        "unknown, false"
    })
    void versionsWithTheLeaseBug_areDetected(String version, boolean isAffected) {
        assertThat(EtcdVersion.revokesRenewedLeases(version)).isEqualTo(isAffected);
    }
}
