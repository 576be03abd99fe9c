package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Pins the names of the keys that a finished restore does not leave in etcd, and that the fixture {@code etcd.txt}
 * therefore lacks. During an upgrade, gateways of two releases coordinate through these keys.
 */
class EtcdKeysTest {
    private final EtcdKeys keys = new EtcdKeys("/rollcall/");

    @Test
    void theKeysOfRunningGateways_keepTheirNames() {
        assertThat(keys.name(keys.slot(42))).isEqualTo("w/slot/2a");
        assertThat(keys.name(keys.gateway("gateway1"))).isEqualTo("w/gateway/gateway1");
        assertThat(keys.name(keys.lastRecord("gateway1"))).isEqualTo("w/last/gateway1");
        assertThat(keys.name(keys.recordWrite("gateway1"))).isEqualTo("w/console/gateway1");
        assertThat(keys.name(keys.idLock("gateway1"))).isEqualTo("p/gateway1");
        assertThat(keys.name(keys.compacted())).isEqualTo("w/compacted");
    }

    @Test
    void theMarkersThatStopGateways_keepTheirNames() {
        assertThat(keys.name(keys.rollbackMarker())).isEqualTo("w/rolled-back");
        assertThat(keys.name(keys.restoreMarker())).isEqualTo("restoring");
    }
}
