package io.rollcall.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A compiled version of the gateway that can be benchmarked.
 *
 * @param name the build's label in the result tables
 * @param command the command that starts the gateway with its default JVM options, without the gateway's own options
 */
record Build(String name, List<String> command) {
    /** The label that the result tables use for the gateway built from this checkout. */
    static final String GATEWAY = "gateway";

    /** The label that the result tables use for the comparison gateway, which is built from another checkout. */
    static final String BASELINE = "baseline";

    /**
     * Locates the built gateway in the given checkout. It is started from the release that {@code scripts/bench} has
     * installed.
     *
     * @throws IOException if the checkout has not been built
     */
    static Build at(String name, Path checkout) throws IOException {
        return installedIn(name, find(checkout.toAbsolutePath(), "bench-release"));
    }

    /** Returns this checkout's release as it runs if nobody has created a class-data archive for it. */
    static Build withoutClassArchive() throws IOException {
        Path module = Path.of("gateway-server/distribution").toAbsolutePath();
        return installedIn("gateway without class archive", find(module, "rollcall-\\d.*(?<!\\.gz)"));
    }

    private static Build installedIn(String name, Path home) {
        return new Build(name, List.of(home.resolve("bin/rollcall-gateway").toString(), "serve"));
    }

    private static Path find(Path module, String namePattern) throws IOException {
        try (Stream<Path> files = Files.list(module.resolve("target"))) {
            return files.filter(file -> file.getFileName().toString().matches(namePattern))
                    .findFirst()
                    .orElseThrow(() -> new NoSuchFileException(namePattern));
        } catch (NoSuchFileException e) {
            throw new IOException(module + " has not been built", e);
        }
    }
}
