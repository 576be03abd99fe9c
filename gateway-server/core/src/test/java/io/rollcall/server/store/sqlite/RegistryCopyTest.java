package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.testing.ScriptedNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a backup is a consistent snapshot, even while the store is being written. */
class RegistryCopyTest {
    @TempDir
    private Path dir;

    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha");

    private static RegistryStore open(Path directory) throws IOException {
        return SqliteStore.open(directory, new SecureRandom());
    }

    private Path restored(Path copy, String name) throws IOException {
        Path directory = Files.createDirectories(dir.resolve(name));
        Files.copy(copy, directory.resolve(SqliteStore.FILE));
        return directory;
    }

    @Test
    void aCopy_hasTheStateAtItsTime() throws Exception {
        Path copy = dir.resolve("copy.db");
        try (RegistryStore store = open(dir)) {
            store.commit(List.of(alpha.register(1, 11).lead(1, 7).raiseEpoch().take()));
            NamespaceState stateAtBackup = alpha.state();
            RegistryCopy.copy(dir, copy);
            store.commit(List.of(alpha.register(2, 22).take()));
            assertThat(RegistryCopy.read(copy).get(alpha.name()).state()).isEqualTo(stateAtBackup);
        }
        assertThat(dir.resolve("copy.db-wal")).doesNotExist();
        assertThat(dir.resolve("copy.db.unfinished")).doesNotExist();
    }

    @Test
    void backupsDuringConcurrentWrites_areConsistent() throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        CountDownLatch written = new CountDownLatch(1);
        try (RegistryStore store = open(dir)) {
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
                    RegistryCopy.copy(dir, dir.resolve("copy" + i));
                }
            } finally {
                stop.set(true);
                writing.join();
            }
        }
        long last = 0;
        for (int i = 0; i < 10; i++) {
            // Loading verifies that no row is missing and that the history ends at the current revision.
            long revision = RegistryCopy.read(dir.resolve("copy" + i))
                    .get(alpha.name())
                    .state()
                    .revision();
            assertThat(revision).isGreaterThanOrEqualTo(last);
            last = revision;
        }
        assertThat(last).isGreaterThan(1);
    }

    private void commit(RegistryStore store, Random random) {
        try {
            store.commit(List.of(alpha.changeAtRandom(random, 5).take()));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anExistingFile_isNotOverwritten() throws Exception {
        open(dir).close();
        Path copy = Files.writeString(dir.resolve("copy.db"), "precious");
        assertThatThrownBy(() -> RegistryCopy.copy(dir, copy)).hasMessageContaining("already exists; specify another");
        assertThat(copy).hasContent("precious");
    }

    @Test
    void aMissingStore_isReported() {
        assertThatThrownBy(() -> RegistryCopy.copy(dir.resolve("nowhere"), dir.resolve("copy.db")))
                .hasMessageContaining("specify the gateway's data directory");
    }

    @Test
    void d3_anInterruptedBackup_cannotBeRestored_andCanBeRepeated() throws Exception {
        Path copy = dir.resolve("copy.db");
        alpha.register(1, 11);
        Map<NamespaceName, StoredNamespace> namespaces =
                Map.of(alpha.name(), new StoredNamespace(alpha.state(), List.of()));
        Map<NamespaceName, StoredNamespace> failing = Maps.transformValues(namespaces, unused -> {
            throw new IllegalStateException("interrupted");
        });
        assertThatThrownBy(() -> RegistryCopy.write(failing, copy, new SecureRandom()))
                .hasMessage("interrupted");
        assertThat(copy).doesNotExist();
        Path restored = restored(dir.resolve("copy.db.unfinished"), "restored");
        assertThatThrownBy(() -> open(restored).close()).hasMessageContaining("it has no registry id");

        RegistryCopy.write(namespaces, copy, new SecureRandom());
        assertThat(RegistryCopy.read(copy).get(alpha.name()).state().nodes().size())
                .isEqualTo(1);
    }
}
