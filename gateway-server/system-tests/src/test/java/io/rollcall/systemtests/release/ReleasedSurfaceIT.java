package io.rollcall.systemtests.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that every name that a release has documented still exists, unless a later upgrade step in the changelog names
 * it. Each release's {@code surface.txt} lists its names, and {@link FrozenFixturesIT} keeps that file from changing.
 */
@Tag("lint")
class ReleasedSurfaceIT {
    private static final Pattern UPGRADE_STEPS = Pattern.compile("(?ms)^### Upgrade\\b.*?(?=^##|\\z)");

    @Test
    void everyReleasedName_stillExists_orHasAnUpgradeStep(@TempDir Path dir) throws Exception {
        Set<SurfaceEntry> present = Stream.concat(DocumentedSurface.read().stream(), JsonOutput.read(dir).stream())
                .collect(Collectors.toSet());
        if (Released.IS_FREEZING) {
            freeze(present, Released.names().getFirst());
        }

        for (String release : Released.names()) {
            List<SurfaceEntry> released = Files.readAllLines(listOf(release)).stream()
                    .map(SurfaceEntry::parse)
                    .toList();
            assertThat(released).isNotEmpty();
            assertThat(unexplained(release, released, present, Released.changelog()))
                    .as(
                            "Restore these names of %s, or put each in backticks into a new step under 'Upgrade' in the changelog",
                            release)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            "## Unreleased; ### Upgrade; - Replace `--adopt`.; ## v2; ## v1"           | true
            "## Unreleased; ## v3; ### Upgrade; - Replace `--adopt`.; ## v2; ## v1"    | true
            "## Unreleased; ### Upgrade; - Replace `--adopt-all`.; ## v2; ## v1"       | false
            "## Unreleased; ### Upgrade; ### Added; - `--adopt`; ## v2; ## v1"         | false
            "## Unreleased; ## v2 (2027-01-09); ### Upgrade; - Pass `--adopt`.; ## v1" | false
            """)
    void onlyALaterUpgradeStepThatNamesAnEntry_explainsItsRemoval(String lines, boolean isExplained) {
        List<SurfaceEntry> released = List.of(SurfaceEntry.parse("option | rollcall run | --adopt"));
        String changelog = lines.replace("; ", "\n");

        assertThat(unexplained("v2", released, Set.of(), changelog)).hasSize(isExplained ? 0 : 1);
        assertThat(unexplained("v2", released, Set.copyOf(released), changelog)).isEmpty();
    }

    private static void freeze(Set<SurfaceEntry> present, String release) throws IOException {
        List<String> lines =
                present.stream().map(SurfaceEntry::toString).sorted().toList();
        Files.write(listOf(release), lines, StandardOpenOption.CREATE_NEW);
    }

    private static Path listOf(String release) {
        return Released.DIRECTORY.resolve(release).resolve("surface.txt");
    }

    /** The release's own steps, and older ones, name options that it still had, so they explain no removal. */
    private static List<SurfaceEntry> unexplained(
            String release, List<SurfaceEntry> released, Set<SurfaceEntry> present, String changelog) {
        String laterSections = changelog.split("(?m)^## " + Pattern.quote(release) + "(?!\\S)", 2)[0];
        String steps = UPGRADE_STEPS
                .matcher(laterSections)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining());
        return released.stream()
                .filter(entry -> !present.contains(entry) && !steps.contains("`" + entry.name() + "`"))
                .toList();
    }
}
