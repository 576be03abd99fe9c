package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.testing.ScriptedNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a backup is a consistent snapshot, even while the store is being written. */
class StoreCopyTest {
    @TempDir
    private Path dir;

    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha");

    private static RegistryStore open(Path directory) throws IOException {
        return SqliteStore.open(directory, new SecureRandom());
    }

    @Test
    void aCopy_hasTheStateAtItsTime() throws Exception {
        Path copy = dir.resolve("copy.db");
        try (RegistryStore store = open(dir)) {
            store.commit(List.of(alpha.register(1, 11).lead(1, 7).raiseEpoch().take()));
            NamespaceState stateAtBackup = alpha.state();
            StoreCopy.write(StoreCopy.read(dir.resolve(SqliteStore.FILE)), copy, new SecureRandom());
            store.commit(List.of(alpha.register(2, 22).take()));
            assertThat(StoreCopy.read(copy).namespaces().get(alpha.name()).state())
                    .isEqualTo(stateAtBackup);
        }
        assertThat(dir.resolve("copy.db-wal")).doesNotExist();
    }

    @Test
    void backupsDuringConcurrentWrites_areConsistent() throws Exception {
        List<StoreContent> copies = new ArrayList<>();
        AtomicBoolean stop = new AtomicBoolean();
        CountDownLatch written = new CountDownLatch(1);
        try (SqliteStore store = SqliteStore.open(dir, new SecureRandom())) {
            store.commit(List.of(alpha.register(1, 1).take()));
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                Random random = new Random(5);
                while (!stop.get()) {
                    commit(store, random);
                    written.countDown();
                }
            });
            try {
                assertThat(written.await(60, TimeUnit.SECONDS)).isTrue();
                for (int i = 0; i < 10; i++) {
                    copies.add(StoreCopy.read(dir.resolve(SqliteStore.FILE)));
                }
            } finally {
                stop.set(true);
                writing.join();
            }
        }
        long last = 0;
        for (int i = 0; i < 10; i++) {
            // Loading verifies that no row is missing and that the history ends at the current revision.
            long revision = copies.get(i).namespaces().get(alpha.name()).state().revision();
            assertThat(revision).isGreaterThanOrEqualTo(last);
            assertThat(Long.parseLong(copies.get(i).records().getFirst().json()))
                    .as("the revision at which the record was written")
                    .isLessThanOrEqualTo(revision);
            last = revision;
        }
        assertThat(last).isGreaterThan(1);
    }

    private void commit(SqliteStore store, Random random) {
        try {
            store.commit(List.of(alpha.changeAtRandom(random, 5).take()));
            RawRecord record = new RawRecord(
                    "TEST", "revision", Long.toString(alpha.state().revision()));
            store.database().commit(connection -> SqliteRecordStore.put(connection, record));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aMissingStore_isReported() {
        assertThatThrownBy(() -> StoreCopy.read(dir.resolve("nowhere/registry.db")))
                .hasMessageContaining("specify the gateway's data directory");
    }
}
