package io.rollcall.server.store.backup;

import static io.rollcall.server.store.backup.SampleData.NEW;
import static io.rollcall.server.store.backup.SampleData.OLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.server.store.backup.SampleData.State;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRestore;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import io.rollcall.server.testing.SharedEtcd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups of a real etcd, and restores into it. */
class EtcdBackupTest {
    /** One transaction writes the marker, and two write the batches. */
    private static final int TRANSACTIONS = 3;

    private final SecureRandom random = new SecureRandom();
    private EtcdKeys keys = new EtcdKeys("/" + UUID.randomUUID() + "/");
    private final EtcdClient etcd = StoreInternals.client(SharedEtcd.get());

    @TempDir
    private Path dir;

    @AfterEach
    void disconnect() {
        etcd.close();
    }

    private EtcdBackupStore store(Etcd client) {
        return new EtcdBackupStore(client, keys.prefix());
    }

    private String restore(Etcd client, BackupContent backup) throws IOException {
        return backups(client)
                .restore(new ByteArrayInputStream(SampleData.archive(backup)), new EnrollmentRestore(null, true));
    }

    private Backups backups(Etcd client) {
        return new Backups(store(client), dir, SampleData.CLOCK, random);
    }

    /** Returns a client that runs an action before a call of a method. The calls are numbered from 1. */
    private Etcd before(String method, int number, Executable action) {
        AtomicInteger calls = new AtomicInteger();
        return (Etcd) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Etcd.class}, (proxy, called, arguments) -> {
                    if (called.isDefault()) {
                        return InvocationHandler.invokeDefault(proxy, called, arguments);
                    }
                    if (called.getName().equals(method) && calls.incrementAndGet() == number) {
                        action.execute();
                    }
                    return called.invoke(etcd, arguments);
                });
    }

    private Etcd failingAt(int transaction) {
        return before("txn", transaction, () -> {
            throw new EtcdException("the connection was lost", false, new IOException());
        });
    }

    /** Opens etcd in the same order as a gateway. */
    private State start(Etcd client) throws IOException {
        StoreInternals.openRegistry(client, keys);
        return State.of(store(etcd).read());
    }

    private void put(ByteString key) throws IOException {
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(key, ByteString.EMPTY, 0))
                .build());
    }

    private void useNewPrefix() {
        keys = new EtcdKeys("/" + UUID.randomUUID() + "/");
    }

    @Test
    void aScheduledBackup_isNamedAfterTheRegistry() throws IOException {
        assertThatThrownBy(() -> backups(etcd).scheduledIn(dir)).hasMessageContaining("there is no registry");

        String report = restore(etcd, OLD);

        assertThat(report)
                .contains("registry id is " + backups(etcd).scheduledIn(dir).registryId() + ".");
    }

    @Test
    void d3_anInterruptedRestore_keepsGatewaysOut_andCanBeRepeatedWithAnyBackup() throws IOException {
        for (int failing = 2; failing <= TRANSACTIONS; failing++) {
            for (BackupContent next : List.of(NEW, OLD)) {
                useNewPrefix();
                Etcd client = failingAt(failing);
                assertThatThrownBy(() -> restore(client, NEW))
                        .hasMessageContaining("the connection was lost")
                        .isInstanceOf(UnfinishedException.class);
                assertThatThrownBy(() -> StoreInternals.openRegistry(etcd, keys))
                        .hasMessageContaining("has not finished");
                restore(failingAt(TRANSACTIONS + 1), next);
                assertThat(start(etcd)).isEqualTo(State.of(next));
            }
        }
    }

    @Test
    void aUsedPrefix_isRefused() throws IOException {
        restore(etcd, OLD);
        assertThatThrownBy(() -> restore(etcd, NEW)).hasMessageContainingAll("already has data", "new etcd-prefix");
        assertThat(start(etcd)).isEqualTo(State.of(OLD));
    }

    @Test
    void d3_aGatewayThatStartsAfterTheCheck_stopsTheRestore() throws IOException {
        assertThatThrownBy(() -> restore(before("txn", 1, () -> start(etcd)), NEW))
                .hasMessageContaining("a gateway or another restore wrote");
        assertThat(start(etcd).namespaces()).isEmpty();
    }

    @Test
    void d3_aRestoreThatIsOvertakenAtAnyTransaction_writesNothingMore() throws IOException {
        for (int number = 1; number <= TRANSACTIONS; number++) {
            useNewPrefix();
            Etcd overtaken = before("txn", number, () -> new EtcdRestore(etcd, keys).run(OLD.store(), "other"));
            assertThatThrownBy(() -> restore(overtaken, NEW)).hasMessageContaining("another restore");
            assertThat(start(etcd)).isEqualTo(State.of(OLD));
        }
    }

    @Test
    void d3_aRestoreWhoseKeysAnUnfinishedRestoreHasDeleted_cannotClearTheMarker() {
        Etcd overtaken = before(
                "txn",
                TRANSACTIONS,
                () -> assertThatThrownBy(() -> new EtcdRestore(failingAt(2), keys).run(OLD.store(), "other"))
                        .isInstanceOf(UnfinishedException.class));
        assertThatThrownBy(() -> restore(overtaken, NEW)).hasMessageContaining("another restore");
        assertThatThrownBy(() -> start(etcd)).hasMessageContaining("has not finished");
    }

    @Test
    void aBackup_readsAllKeysAtOneRevision() throws IOException {
        restore(etcd, OLD);
        Etcd overtaken = before("range", 6, () -> {
            put(ByteString.copyFromUtf8(keys.prefix() + "c/ACCOUNT/ana"));
            put(ByteString.copyFromUtf8(keys.prefix() + "r/beta/00000001"));
        });
        assertThat(State.of(store(overtaken).read())).isEqualTo(State.of(OLD));
        assertThatThrownBy(store(etcd)::read).hasMessageContainingAll("is damaged", "new, empty store");
    }

    @Test
    void d3_aRegistryWithoutAFormat_isNotReplaced() throws IOException {
        put(ByteString.copyFromUtf8(keys.prefix() + "w/meta"));
        assertThatThrownBy(() -> restore(etcd, NEW)).hasMessageContaining("already has data");
    }

    @Test
    void largeNodes_areDividedIntoBatchesThatEtcdAccepts() throws IOException {
        ScriptedNamespace alpha = new ScriptedNamespace("alpha");
        for (int id = 1; id <= 70; id++) {
            alpha.registerLarge(id, id, 30_000);
        }
        StoreContent large =
                new StoreContent(Map.of(alpha.name(), new StoredNamespace(alpha.state(), List.of())), List.of());
        new EtcdRestore(etcd, keys).run(large, "large");
        assertThat(start(etcd)).isEqualTo(State.of(large));
    }
}
