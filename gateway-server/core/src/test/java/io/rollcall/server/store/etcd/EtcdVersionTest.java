package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The versions that etcd's own notes name. */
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
    void whichEndKeptLeases(String version, boolean doesSo) {
        assertThat(EtcdVersion.endsKeptLeases(version)).isEqualTo(doesSo);
    }
}
