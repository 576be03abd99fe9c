package io.rollcall.server.store.etcd;

import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.RecordStoreContract;
import io.rollcall.server.store.testing.RegistryStoreContract;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.server.testing.SharedEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the store contract tests against a real single-member etcd. Each test uses its own key prefix. */
@Tag("e2e")
class EtcdStoreTest extends RegistryStoreContract {
    @TempDir
    private Path dir;

    private final String prefix = "/" + UUID.randomUUID() + "/";

    /** Starts the shared etcd, or skips the whole class if etcd is not installed. */
    @BeforeAll
    static void startEtcd() {
        SharedEtcd.get();
    }

    static EtcdClient client(EtcdProcess process) {
        return StoreInternals.clientThatWaits(process.addresses());
    }

    @Override
    protected RegistryStore open() throws IOException {
        EtcdClient client = client(SharedEtcd.get());
        EtcdStoreFixture open =
                new EtcdStoreFixture(client, prefix, dir).awaitOwnership().awaitOwnership(beta.name());
        return new ForwardingStore(open.store) {
            @Override
            public void close() {
                open.close();
                client.close();
            }
        };
    }

    @Test
    void recordWritesOfTwoGateways_areConditional() throws Exception {
        try (EtcdClient first = client(SharedEtcd.get());
                EtcdClient second = client(SharedEtcd.get())) {
            RecordStoreContract.verify(
                    StoreInternals.recordStore(first, prefix), StoreInternals.recordStore(second, prefix));
        }
    }
}
