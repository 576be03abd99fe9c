package io.rollcall.systemtests.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.StoredFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Keeps the fixtures of released data from being edited. Other tests read these fixtures, so a changed record fails one
 * of them until the storage format is raised and gets fixtures of its own.
 */
class FrozenFixturesIT {
    private static final Path CHECKSUMS = Released.DIRECTORY.resolve("SHA256SUMS");

    @BeforeAll
    static void freezeIfRequested() throws IOException {
        if (Released.IS_FREEZING) {
            List<Path> directories = new ArrayList<>(List.of(
                    Released.DIRECTORY,
                    Checkout.path("gateway-client/cli/src/test/resources/stored"),
                    Checkout.path("gateway-client/java/src/test/resources/stored")));
            StoredFixtures.formats().forEach(format -> directories.add(StoredFixtures.ROOT.resolve(format)));
            List<String> frozen = new ArrayList<>(Files.readAllLines(CHECKSUMS));
            for (Path directory : directories) {
                try (Stream<Path> files = Files.walk(directory)) {
                    for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                        // The checksum of an edited fixture is added too, so that the test below still fails.
                        if (!file.getParent().equals(Released.DIRECTORY) && !frozen.contains(line(file))) {
                            frozen.add(line(file));
                        }
                    }
                }
            }
            Files.write(CHECKSUMS, frozen);
        }
    }

    @Test
    void d4_noReleasedFixture_hasChanged() throws IOException {
        assertThat(Files.readAllLines(CHECKSUMS))
                .isNotEmpty()
                .allSatisfy(frozen -> assertThat(line(Checkout.path(frozen.split("  ", 2)[1])))
                        .as(
                                "Users have stored this data. Restore the fixture, and see 'Stored data' in CONTRIBUTING.md")
                        .isEqualTo(frozen));
    }

    @Test
    void theFormats_riseAtMostOnceBetweenTwoReleases() throws IOException {
        String frozen = Files.readString(CHECKSUMS);

        assertThat(StoredFixtures.formats())
                .filteredOn(format -> !frozen.contains("/" + format + "/"))
                .isSubsetOf(StoredFixtures.newest());
    }

    /** Returns a line in the format of {@code sha256sum}. */
    private static String line(Path file) throws IOException {
        return Hashing.sha256().hashBytes(Files.readAllBytes(file)) + "  "
                + Checkout.path("").relativize(file);
    }
}
