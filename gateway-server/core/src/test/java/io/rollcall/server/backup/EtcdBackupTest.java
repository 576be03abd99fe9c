package io.rollcall.server.backup;

import static io.rollcall.server.backup.SampleData.NEW;
import static io.rollcall.server.backup.SampleData.OLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.backup.SampleData.State;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.EtcdRestore;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.testing.SharedEtcd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups of a real etcd, and restores into it. */
class EtcdBackupTest {
    /** One transaction that cleans up, two that stage, the commit, and two that complete the restore. */
    private static final int TRANSACTIONS = 6;

    private static final int COMMIT = 4;

    private final SecureRandom random = new SecureRandom();
    private final EtcdKeys keys = new EtcdKeys("/" + UUID.randomUUID() + "/");
    private final EtcdClient etcd = StoreInternals.client(SharedEtcd.get());

    @TempDir
    private Path dir;

    @AfterEach
    void disconnect() {
        etcd.close();
    }

    private EtcdBackupStore store(Etcd client) {
        return new EtcdBackupStore(client, keys.prefix(), dir);
    }

    private String restore(Etcd client, BackupContent backup, boolean replace) throws IOException {
        return backups(client).restore(new ByteArrayInputStream(SampleData.archive(backup)), replace, warning -> {});
    }

    private Backups backups(Etcd client) {
        return new Backups(store(client), dir, true, SampleData.CLOCK, random);
    }

    /** Returns a client that runs an action before a call of a method. The calls are numbered from 1. */
    private Etcd before(String method, int number, Executable action) {
        AtomicInteger calls = new AtomicInteger();
        return (Etcd) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Etcd.class}, (proxy, called, arguments) -> {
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
        new MetricsTokenFile(dir).settleStaged(StoreInternals.openRegistry(client, keys));
        return State.of(store(etcd).read(), new MetricsTokenFile(dir).read());
    }

    private void put(ByteString key) throws IOException {
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(key, ByteString.EMPTY, 0))
                .build());
    }

    private long stagedKeys() throws IOException {
        return etcd.range(Requests.all(ByteString.copyFromUtf8(keys.prefix() + "restore/"))
                        .build())
                .getCount();
    }

    @Test
    void d3_aRestoreThatFailsAtAnyTransaction_leavesAllOfTheOldState_orAllOfTheNewState() throws IOException {
        for (int failing = 1; failing <= TRANSACTIONS; failing++) {
            restore(etcd, OLD, true);
            assertThat(stagedKeys()).isZero();
            Etcd client = failingAt(failing);
            assertThatThrownBy(() -> restore(client, NEW, true))
                    .hasMessageContaining("the connection was lost")
                    .isInstanceOf(failing < COMMIT ? EtcdException.class : UnfinishedException.class);
            assertThat(start(etcd)).as("failure at %d", failing).isEqualTo(State.of(failing > COMMIT ? NEW : OLD));
            if (failing != COMMIT) { // A commit whose response was lost may still need its batches.
                assertThat(stagedKeys()).as("failure at %d", failing).isZero();
            }
        }
        restore(failingAt(TRANSACTIONS + 1), NEW, true);
    }

    @Test
    void gatewaysThatStartTogether_bothCompleteAnInterruptedRestore() throws IOException {
        assertThatThrownBy(() -> restore(failingAt(COMMIT + 1), NEW, false)).isInstanceOf(UnfinishedException.class);
        assertThatThrownBy(() -> store(etcd).read()).hasMessageContaining("has not finished");
        // The slower gateway resumes after a later restore, to which it must not add its outdated batch.
        Etcd slow = before("txn", 1, () -> {
            assertThat(start(etcd)).isEqualTo(State.of(NEW));
            restore(etcd, OLD, true);
        });
        assertThat(start(slow)).isEqualTo(State.of(OLD));
    }

    @Test
    void aRestore_needsReplace_andIsRefusedIfAGatewayStartsBeforeItsCommit() throws IOException {
        restore(etcd, OLD, false);
        assertThatThrownBy(() -> restore(etcd, NEW, false))
                .hasMessageContainingAll("add --replace", "certificate beta/node/1/1f was blocked");
        Etcd overtaken = before("txn", COMMIT - 1, () -> put(keys.idLock("a1")));
        assertThatThrownBy(() -> restore(overtaken, NEW, true)).hasMessageContainingAll("a1", "stop all gateways");
        assertThat(stagedKeys()).isZero();
        assertThat(start(etcd)).isEqualTo(State.of(OLD));
    }

    @Test
    void d3_aRestoreWhoseBatchesAnotherRestoreDiscarded_isNotCommitted() throws IOException {
        restore(etcd, OLD, false);
        Path otherDir = Files.createDirectory(dir.resolve("other"));
        RestoreRecord other = SampleData.restoreRecord("other", new EtcdRegistry(etcd, keys.prefix()).id());
        Etcd overtaken = before("txn", COMMIT - 1, () -> assertThatThrownBy(
                        () -> new EtcdBackupStore(failingAt(2), keys.prefix(), otherDir).restore(NEW, other))
                .isInstanceOf(EtcdException.class));
        assertThatThrownBy(() -> restore(overtaken, NEW, true)).hasMessageContaining("another restore");
        assertThat(start(etcd)).isEqualTo(State.of(OLD));
    }

    @Test
    void aBackup_readsAllKeysAtOneRevision() throws IOException {
        restore(etcd, OLD, false);
        Etcd overtaken = before("range", 6, () -> restore(etcd, NEW, true));
        assertThat(State.of(store(overtaken).read(), OLD.metricsToken())).isEqualTo(State.of(OLD));
        assertThat(start(etcd)).isEqualTo(State.of(NEW));
    }

    @Test
    void d3_aRegistryOfAnUnreleasedBuild_isNotReplaced() throws IOException {
        put(ByteString.copyFromUtf8(keys.prefix() + "w/meta"));
        assertThatThrownBy(() -> restore(etcd, NEW, true)).hasMessageContaining("written by an unreleased build");
    }

    @Test
    void damagedKeys_areReplaced() throws IOException {
        restore(etcd, OLD, false);
        for (String name : List.of("c/ACCOUNT/ana", "w/ns/beta")) {
            put(ByteString.copyFromUtf8(keys.prefix() + name));
        }
        restore(etcd, NEW, true);
        assertThat(start(etcd)).isEqualTo(State.of(NEW));
    }

    @Test
    void largeNodes_areDividedIntoBatchesThatEtcdAccepts() throws IOException {
        ScriptedNamespace alpha = new ScriptedNamespace("alpha");
        for (int id = 1; id <= 70; id++) {
            alpha.registerLarge(id, id, 30_000);
        }
        StoreContent large =
                new StoreContent(Map.of(alpha.name(), new StoredNamespace(alpha.state(), List.of())), List.of());
        new EtcdRestore(etcd, keys).run(large, SampleData.restoreRecord("large", ""));
        assertThat(start(etcd)).isEqualTo(State.of(large, Optional.empty()));
    }
}
