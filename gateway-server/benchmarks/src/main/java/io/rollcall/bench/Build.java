package io.rollcall.bench;

import io.rollcall.server.config.RenamedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A compiled version of the gateway that can be benchmarked.
 *
 * @param name the build's label in the result tables
 * @param command the command that starts the gateway with its default JVM options, without the gateway's own options
 * @param hasOriginalSettingNames whether the build predates the renaming of settings, and so expects the old names in
 *     {@link RenamedSettings}
 */
record Build(String name, List<String> command, boolean hasOriginalSettingNames) {
    /** The label that the result tables use for the gateway built from this checkout. */
    static final String GATEWAY = "gateway";

    /** The label that the result tables use for the comparison gateway, which is built from another checkout. */
    static final String BASELINE = "baseline";

    private static final Pattern TOP_LEVEL_KEY = Pattern.compile("(?m)^[a-z-]+(?=:)");

    /**
     * Locates the built gateway in the given checkout. It is started from the release that {@code scripts/bench} has
     * installed, or as {@code scripts/run} started it in commit e144776, which had no release.
     *
     * @throws IOException if the checkout has not been built
     */
    static Build at(String name, Path checkout) throws IOException {
        Path server = checkout.toAbsolutePath().resolve("gateway-server");
        if (!Files.exists(server.resolve("jvm.options"))) {
            return installedIn(name, find(checkout.toAbsolutePath(), "bench-release"));
        }
        List<String> command = List.of(
                ServerProcess.JAVA,
                "@" + server.resolve("jvm.options"),
                "-XX:SharedArchiveFile=" + find(server, "classes-.*\\.jsa"),
                "-cp",
                classPath(server) + ":" + classPath(server.resolve("mesh")),
                "io.rollcall.server.Main");
        return new Build(name, command, true);
    }

    /** Returns this checkout's release as it runs if nobody has created a class-data archive for it. */
    static Build withoutClassArchive() throws IOException {
        Path module = Path.of("gateway-server/distribution").toAbsolutePath();
        return installedIn("gateway without class archive", find(module, "rollcall-\\d.*(?<!\\.gz)"));
    }

    private static Build installedIn(String name, Path home) {
        return new Build(name, List.of(home.resolve("bin/rollcall-gateway").toString(), "serve"), false);
    }

    /**
     * Adapts a command-line argument to this build. If the build predates the renaming of settings, an option is
     * converted to its old name. Any other argument is returned unchanged.
     */
    String translate(String argument) {
        return hasOriginalSettingNames && argument.startsWith("--")
                ? "--" + RenamedSettings.originalName(argument.substring(2))
                : argument;
    }

    /**
     * Returns a configuration file that this build can read. If the build expects the former setting names, writes a
     * copy of {@code config} with those names. The copy is placed next to the original, because the file contains
     * relative paths.
     */
    Path translate(Path config) throws IOException {
        if (!hasOriginalSettingNames) {
            return config;
        }
        String text = TOP_LEVEL_KEY
                .matcher(Files.readString(config))
                .replaceAll(key -> RenamedSettings.originalName(key.group()));
        return Files.writeString(config.resolveSibling(name + ".yaml"), text);
    }

    private static String classPath(Path module) throws IOException {
        return find(module, "rollcall-.*(?<!-tests)\\.jar") + ":" + module.resolve("target/lib") + "/*";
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
