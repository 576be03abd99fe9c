package io.rollcall.client.internal.enrollment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.NodeCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PolledStateTest {
    @TempDir
    private Path dir;

    private Optional<String> damage = Optional.empty();

    private EnrollmentState read() {
        return new EnrollmentState(
                "alpha",
                "node/1",
                List.of(),
                List.of(),
                "1",
                Instant.EPOCH,
                Instant.EPOCH,
                Instant.EPOCH,
                Optional.empty(),
                Optional.empty(),
                NodeCredentials.fromDirectory(dir),
                damage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key.pem", "cert.pem", "token.jwt", "ca.pem", "bundle.pem", "enrollment.json"})
    void theDirectory_isReadAgain_onlyAfterAChange(String file) throws IOException {
        Files.writeString(dir.resolve(file), "intact");
        PolledState polled = new PolledState(dir, this::read);
        EnrollmentState first = polled.get();
        assertThat(polled.get()).isSameAs(first);

        Files.writeString(dir.resolve(file), "");

        assertThat(polled.get()).isNotSameAs(first);
    }

    @Test
    void aDamagedDirectory_isAlwaysReadAgain() {
        damage = Optional.of("a file is unreadable");
        PolledState polled = new PolledState(dir, this::read);
        polled.get();
        damage = Optional.empty();

        assertThat(polled.get().damage()).isEmpty();
    }
}
