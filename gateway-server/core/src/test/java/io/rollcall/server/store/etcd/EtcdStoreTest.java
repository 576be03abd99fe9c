package io.rollcall.server.store.etcd;

import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.testing.RegistryStoreContract;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.server.testing.SharedEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The contract of every store, with a real etcd of one member. Each test has a prefix of its own. */
class EtcdStoreTest extends RegistryStoreContract {
    @TempDir
    private Path dir;

    /** Of this test alone. */
    private final String prefix = "/" + UUID.randomUUID() + "/";

    /** Skips the whole class if etcd is missing. */
    @BeforeAll
    static void startEtcd() {
        SharedEtcd.get();
    }

    static EtcdClient client(EtcdProcess of) {
        return new EtcdClient(new EtcdAddress(
                of.addresses(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()));
    }

    @Override
    protected RegistryStore open() throws IOException {
        EtcdClient client = client(SharedEtcd.get());
        OpenStore open = new OpenStore(client, prefix, dir).awaitTenure();
        return new ForwardingStore(open.store) {
            @Override
            public void close() {
                open.close();
                client.close();
            }
        };
    }

    @Override
    protected boolean isDurable() {
        return true;
    }
}
