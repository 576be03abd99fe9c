package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.testing.RegistryStoreContract;
import io.rollcall.server.store.testing.ScriptedNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteStoreTest extends RegistryStoreContract {
    @TempDir
    private Path dir;

    @Override
    protected RegistryStore open() throws IOException {
        return SqliteStore.open(dir, new SecureRandom());
    }

    @Test
    void i4_withManyNamespaces_onlyTheLatestHistoryIsLoaded(@TempDir Path crowded) throws IOException {
        try (RegistryStore store = SqliteStore.open(crowded, new SecureRandom())) {
            ScriptedNamespace busy = new ScriptedNamespace("busy").startAs(store.branch(0));
            for (int incarnation = 1; incarnation <= 20; incarnation++) {
                busy.registerLarge(1, incarnation, 15_000);
            }
            store.commit(List.of(busy.take()));
            List<LogEntry> all = store.load().get(busy.name()).history();
            assertThat(all).hasSize(20);

            store.commit(IntStream.range(0, 255)
                    .mapToObj(number -> new ScriptedNamespace("tenant-" + number))
                    .map(tenant ->
                            tenant.startAs(store.branch(0)).register(1, 1).take())
                    .toList());

            // Nine entries fit into a share of 128 KiB plus the size of the state.
            assertThat(store.load().get(busy.name()).history()).isEqualTo(all.subList(11, 20));
        }
    }
}
