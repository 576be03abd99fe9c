package io.rollcall.server.admin.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.sqlite.Queries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the reset of the administrator's password in the data directory of a stopped gateway. */
class PasswordResetTest {
    @ParameterizedTest
    @CsvSource({"registry.db, 1", "registry.db, 8", "console.db, 8", "audit.db, 8"})
    void theDataOfAnUnreleasedBuild_isRefused_andLeftUntouched(String name, int version, @TempDir Path data)
            throws Exception {
        DataDirectory.lock(data).close();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + data.resolve(name))) {
            Queries.execute(connection, "PRAGMA user_version = " + version);
        }
        String[] files = data.toFile().list();
        byte[] content = Files.readAllBytes(data.resolve(name));
        PasswordReset reset = new PasswordReset(data, Duration.ZERO, new SecureRandom());

        assertThatThrownBy(reset::run).hasMessageContaining(name + " was written by an unreleased build");

        assertThat(data.toFile().list()).containsExactlyInAnyOrder(files);
        assertThat(data.resolve(name)).hasBinaryContent(content);
        Files.delete(data.resolve(name));
        assertThat(reset.run().password()).isNotEmpty();
    }
}
