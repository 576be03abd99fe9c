package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.testing.ScriptedNamespace;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a batch commits atomically and that the store recovers automatically. SQL triggers simulate disk failures.
 */
class CommitTest {
    @TempDir
    private Path dir;

    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha");
    private final ScriptedNamespace beta = new ScriptedNamespace("beta");

    @BeforeEach
    void commitFirst() throws IOException {
        try (RegistryStore store = open()) {
            store.commit(List.of(alpha.register(1, 11).take()));
        }
    }

    private RegistryStore open() throws IOException {
        return SqliteStore.open(dir, new SecureRandom());
    }

    private void sql(String statement) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + dir.resolve(SqliteStore.FILE));
                Statement jdbc = connection.createStatement()) {
            jdbc.executeUpdate(statement);
        }
    }

    @Test
    void d2_aBatchThatFailsInTheMiddle_leavesNothing() throws Exception {
        NamespaceState before = alpha.state();
        sql(
                "CREATE TRIGGER fails BEFORE INSERT ON log_entry WHEN NEW.revision = 3 BEGIN SELECT RAISE(ABORT, 'no'); END");
        try (RegistryStore store = open()) {
            assertThatThrownBy(() -> store.commit(List.of(
                            beta.register(1, 1).take(),
                            alpha.register(2, 2).register(3, 3).take())))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(SqliteStore.FILE);
            assertThat(store.load()).containsOnlyKeys(alpha.name());
            assertThat(store.load().get(alpha.name()).state()).isEqualTo(before);
        }
    }

    @Test
    void afterAFailure_theNextCommitSucceeds_onceTheCauseIsFixed() throws Exception {
        sql("CREATE TRIGGER fails BEFORE INSERT ON log_entry BEGIN SELECT RAISE(ABORT, 'no'); END");
        try (RegistryStore store = open()) {
            RegistryStore.NamespaceChanges batch = beta.register(1, 1).take();
            assertThatThrownBy(() -> store.commit(List.of(batch))).isInstanceOf(IOException.class);
            sql("DROP TRIGGER fails");
            store.probe();
            store.commit(List.of(batch));
            assertThat(store.load().get(beta.name()).state()).isEqualTo(beta.state());
        }
    }
}
