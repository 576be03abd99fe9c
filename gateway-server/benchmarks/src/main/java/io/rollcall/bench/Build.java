package io.rollcall.bench;

import io.rollcall.server.config.RenamedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A compiled version of the gateway that can be benchmarked. The class path and the JVM options are the same ones that
 * {@code scripts/run} uses in that version.
 *
 * @param name the build's label in the result tables
 * @param hasOriginalSettingNames whether the build predates the renaming of settings, and so expects the old names in
 *     {@link RenamedSettings}
 * @param hasSubcommands whether the build has the program {@code rollcall-gateway}. Earlier builds have another main
 *     class, which takes no {@code serve} argument.
 */
record Build(
        String name, String classPath, List<String> options, boolean hasOriginalSettingNames, boolean hasSubcommands) {
    /** The label that the result tables use for the gateway built from this checkout. */
    static final String GATEWAY = "gateway";

    /** The label that the result tables use for the comparison gateway, which is built from another checkout. */
    static final String BASELINE = "baseline";

    private static final Pattern TOP_LEVEL_KEY = Pattern.compile("(?m)^[a-z-]+(?=:)");

    /**
     * Locates the built gateway in the given checkout.
     *
     * @throws IOException if the checkout has not been built
     */
    static Build at(String name, Path checkout) throws IOException {
        Path server = checkout.toAbsolutePath().resolve("gateway-server");
        // Up to commit e144776, the gateway's code was directly in gateway-server/, and the xDS module was named
        // "mesh".
        boolean isOldLayout = Files.exists(server.resolve("jvm.options"));
        Path core = isOldLayout ? server : server.resolve("core");
        Path xds = server.resolve(isOldLayout ? "mesh" : "xds");
        String classPath = classPath(core) + ":" + classPath(xds);

        List<String> options = new ArrayList<>(List.of("@" + core.resolve("jvm.options")));
        Optional<Path> archive = find(core, "classes-.*\\.jsa");
        if (archive.isPresent()) {
            options.add("-XX:SharedArchiveFile=" + archive.get());
        } else {
            System.out.println("The " + name + " build has no class data sharing archive, so it starts more slowly.");
        }
        boolean hasOriginalSettingNames =
                !Files.exists(core.resolve("src/main/java/io/rollcall/server/config/RenamedSettings.java"));
        boolean hasSubcommands = Files.exists(core.resolve("src/main/java/io/rollcall/server/command/Main.java"));
        return new Build(name, classPath, options, hasOriginalSettingNames, hasSubcommands);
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
        Path jar = find(module, "rollcall-.*(?<!-tests)\\.jar")
                .orElseThrow(() -> new IOException(
                        module + " has not been built. Run scripts/run once in that checkout to build it."));
        return jar + ":" + module.resolve("target/lib") + "/*";
    }

    private static Optional<Path> find(Path module, String namePattern) throws IOException {
        Path target = module.resolve("target");
        if (!Files.isDirectory(target)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(target)) {
            return files.filter(file -> file.getFileName().toString().matches(namePattern))
                    .findFirst();
        }
    }
}
