package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.Branches.Branch;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a store from an earlier build opens with all its data, and that the migrated data is intact after the
 * store is closed cleanly or the process is killed.
 */
class MigrationTest {
    private static final NamespaceName KEPT = new NamespaceName("kept");
    private static final NamespaceName OTHER = new NamespaceName("other");

    @TempDir
    private Path dir;

    private static List<Branch> branches(Map<NamespaceName, StoredNamespace> stored, NamespaceName name) {
        return stored.get(name).state().branches().oldestFirst();
    }

    @Test
    void d1_aStoreOfSchema1_keepsItsData_andItsHistoryBecomesOneBranch() throws Exception {
        StoreDumps.write(StoreDumps.UNSERVED, dir);
        Path crashed = Files.createDirectories(dir.resolve("killed"));
        List<Branch> keptBranches;
        try (RegistryStore store = SqliteStore.open(dir, new SecureRandom())) {
            assertThat(store.registryId()).isEqualTo(StoreDumps.REGISTRY_ID);
            StoredNamespace kept = store.load().get(KEPT);
            assertThat(kept.state().revision()).isEqualTo(6);
            assertThat(kept.history()).hasSize(6);
            assertThat(kept.state().leader().term()).isEqualTo(7);
            assertThat(kept.state().live(NodeId.of(2))).isPresent();
            keptBranches = branches(store.load(), KEPT);
            assertThat(keptBranches).singleElement().satisfies(branch -> {
                assertThat(branch.first()).isEqualTo(1);
                assertThat(branch.number()).isNotZero();
            });
            assertThat(branches(store.load(), OTHER)).hasSize(1).isNotEqualTo(keptBranches);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(dir, SqliteStore.FILE + "*")) {
                for (Path file : files) {
                    Files.copy(file, crashed.resolve(file.getFileName()));
                }
            }
        }
        for (Path directory : List.of(dir, crashed)) {
            try (RegistryStore reopened = SqliteStore.open(directory, new SecureRandom())) {
                assertThat(branches(reopened.load(), KEPT)).isEqualTo(keptBranches);
            }
        }
    }

    @Test
    void aBackupOfAStoreOfSchema1_isAdopted() throws Exception {
        StoreDumps.write(StoreDumps.UNSERVED, dir);
        Path restored = Files.createDirectories(dir.resolve("restored"));
        RegistryCopy.copy(dir, restored.resolve(SqliteStore.FILE));
        try (RegistryStore store = SqliteStore.open(restored, new SecureRandom())) {
            assertThat(store.registryId()).isNotEqualTo(StoreDumps.REGISTRY_ID);
            assertThat(store.load().get(KEPT).state().revision()).isEqualTo(6);
        }
    }
}
