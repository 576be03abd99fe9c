package io.rollcall.systemtests.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.StoredFixtures;
import io.rollcall.testing.RecordedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Keeps the fixtures and the lists of names of all releases from being edited. Other tests read these files, so a
 * changed record fails one of them until the storage format is raised and gets fixtures of its own.
 */
class FrozenFixturesIT {
    private static final Path CHECKSUMS = Released.DIRECTORY.resolve("SHA256SUMS");

    @BeforeAll
    static void freezeIfRequested() throws IOException {
        if (Released.IS_FREEZING) {
            List<Path> directories = new ArrayList<>(List.of(
                    Checkout.path("gateway-client/cli/src/test/resources/stored"),
                    Checkout.path("gateway-client/java/src/test/resources/stored")));
            Released.names().reversed().forEach(release -> directories.add(Released.DIRECTORY.resolve(release)));
            StoredFixtures.formats().forEach(format -> directories.add(StoredFixtures.ROOT.resolve(format)));
            // An edited fixture keeps its old line beside the new one, so that the test below still fails.
            Set<String> frozen = new LinkedHashSet<>(Files.readAllLines(CHECKSUMS));
            for (Path directory : directories) {
                frozen.addAll(lines(directory));
            }
            Files.write(CHECKSUMS, frozen);
        }
    }

    @Test
    void d4_noReleasedFile_hasChanged() throws IOException {
        assertThat(Files.readAllLines(CHECKSUMS))
                .isNotEmpty()
                .allSatisfy(frozen -> assertThat(line(Checkout.path(frozen.split("  ", 2)[1])))
                        .as(
                                "Users rely on what this file records. Restore it, and see 'Compatibility' in CONTRIBUTING.md")
                        .isEqualTo(frozen));
    }

    @Test
    void everyReleaseInTheChangelog_hasAllOfItsFilesFrozen() throws IOException {
        assertThat(RecordedFiles.all())
                .map(RecordedFiles::release)
                .containsExactlyInAnyOrderElementsOf(Released.names());
        for (String release : Released.names()) {
            assertThat(lines(Released.DIRECTORY.resolve(release))).isSubsetOf(Files.readAllLines(CHECKSUMS));
        }
    }

    @Test
    void theFormats_riseAtMostOnceBetweenTwoReleases_andAllOthersAreFrozen() throws IOException {
        List<String> frozen = Files.readAllLines(CHECKSUMS);
        String changelog = Released.changelog();
        String releases = changelog
                .substring(changelog.indexOf("\n## " + Released.names().getFirst()))
                .replaceAll("\\s+", " ");

        for (String format : StoredFixtures.formats()) {
            if (releases.contains("SQLite %s, etcd %s and backup %s".formatted((Object[]) format.split("-")))) {
                assertThat(lines(StoredFixtures.ROOT.resolve(format))).isSubsetOf(frozen);
            } else {
                assertThat(format).as("a format that no release has").isEqualTo(StoredFixtures.newest());
            }
        }
    }

    private static List<String> lines(Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                lines.add(line(file));
            }
        }
        return lines;
    }

    /** Returns a line in the format of {@code sha256sum}. */
    private static String line(Path file) throws IOException {
        return Hashing.sha256().hashBytes(Files.readAllBytes(file)) + "  "
                + Checkout.path("").relativize(file);
    }
}
