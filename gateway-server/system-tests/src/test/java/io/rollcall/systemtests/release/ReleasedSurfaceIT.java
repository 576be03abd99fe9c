package io.rollcall.systemtests.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that every name that a release has documented still exists, unless an upgrade step in the changelog names it.
 * {@code surface.txt} lists these names, and only grows.
 */
@Tag("lint")
class ReleasedSurfaceIT {
    private static final Path LIST = Released.DIRECTORY.resolve("surface.txt");
    private static final Pattern UPGRADE_STEPS = Pattern.compile("(?ms)^### Upgrade\\b.*?(?=^##|\\z)");

    @Test
    void everyReleasedName_stillExists_orHasAnUpgradeStep(@TempDir Path dir) throws Exception {
        Set<SurfaceEntry> present = Stream.concat(DocumentedSurface.read().stream(), JsonOutput.read(dir).stream())
                .collect(Collectors.toSet());
        if (Released.IS_FREEZING) {
            Set<String> lines = new TreeSet<>(Files.readAllLines(LIST));
            present.forEach(entry -> lines.add(entry.toString()));
            Files.write(LIST, lines);
        }
        List<SurfaceEntry> released =
                Files.readAllLines(LIST).stream().map(SurfaceEntry::parse).toList();

        assertThat(released).isNotEmpty();
        assertThat(unexplained(released, present, Files.readString(Checkout.path("CHANGELOG.md"))))
                .as("Restore these names, or put each in backticks into a step under 'Upgrade' in the changelog")
                .isEmpty();
    }

    @Test
    void onlyAnUpgradeStepThatNamesAnEntry_explainsItsRemoval() {
        List<SurfaceEntry> released = List.of(SurfaceEntry.parse("option | rollcall run | --adopt"));

        assertThat(unexplained(released, Set.copyOf(released), "")).isEmpty();
        assertThat(unexplained(released, Set.of(), "### Upgrade\n\n- Replace `--adopt`.\n"))
                .isEmpty();
        assertThat(unexplained(released, Set.of(), "### Upgrade\n\n- Replace `--adopt-all`.\n"))
                .hasSize(1);
        assertThat(unexplained(released, Set.of(), "### Upgrade\n\n### Added\n\n- `--adopt`\n"))
                .hasSize(1);
    }

    private static List<SurfaceEntry> unexplained(
            List<SurfaceEntry> released, Set<SurfaceEntry> present, String changelog) {
        String steps = UPGRADE_STEPS
                .matcher(changelog)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining());
        return released.stream()
                .filter(entry -> !present.contains(entry) && !steps.contains("`" + entry.name() + "`"))
                .toList();
    }
}
