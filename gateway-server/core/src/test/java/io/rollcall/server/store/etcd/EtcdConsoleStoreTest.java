package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.adminui.ConsoleStore.Kind;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests that the store's listener is notified when a certificate is blocked, even if this gateway's etcd watch missed
 * the event (I2).
 */
class EtcdConsoleStoreTest {
    private int failures;

    private final ReliableEtcd etcd = new ReliableEtcd() {
        @Override
        public RangeResponse range(RangeRequest request) throws EtcdException {
            if (failures > 0) {
                failures--;
                throw new EtcdException("no response", false, new IOException("in a test"));
            }
            return super.range(request);
        }
    };

    @Test
    void missedChanges_areReported_evenIfTheFirstReloadFails() throws IOException {
        EtcdConsoleStore store = new EtcdConsoleStore(etcd, "/rollcall/");
        store.put(Kind.CERTIFICATE_BLOCK, "kept", "1");
        store.put(Kind.CERTIFICATE_BLOCK, "undone", "2");
        Map<String, String> reported = new HashMap<>();
        assertThat(store.all(Kind.CERTIFICATE_BLOCK, reported::put)).containsOnlyKeys("kept", "undone");

        store.remove(Kind.CERTIFICATE_BLOCK, "undone");
        store.put(Kind.CERTIFICATE_BLOCK, "new", "3");
        failures = 1;
        etcd.listeners.get(0).compacted(etcd.etcd.revision());

        assertThat(reported).hasSize(2).containsEntry("undone", null).containsEntry("new", "3");
        assertThat(etcd.listeners).as("the store starts a new watch").hasSize(2);
    }
}
