package io.rollcall.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A build of the gateway, with the class path and the JVM options that its own {@code scripts/run} uses.
 *
 * @param name the label in the tables
 */
record Build(String name, String classPath, List<String> options) {
    /** The name of the build in this checkout. */
    static final String GATEWAY = "gateway";

    /** The name of the build to compare with. */
    static final String BASELINE = "baseline";

    /** @throws IOException if the checkout has not been built */
    static Build at(String name, Path checkout) throws IOException {
        Path server = checkout.toAbsolutePath().resolve("gateway-server");
        // Up to commit e144776, the gateway was the module gateway-server, and its xDS server was named mesh.
        boolean isOldLayout = Files.exists(server.resolve("jvm.options"));
        Path core = isOldLayout ? server : server.resolve("core");
        Path xds = server.resolve(isOldLayout ? "mesh" : "xds");
        String classPath = classPath(core) + ":" + classPath(xds);

        List<String> options = new ArrayList<>(List.of("@" + core.resolve("jvm.options")));
        Optional<Path> archive = find(core, "classes-.*\\.jsa");
        if (archive.isPresent()) {
            options.add("-XX:SharedArchiveFile=" + archive.get());
        } else {
            System.out.println("The " + name + " has no class-data archive, so it starts more slowly than usual.");
        }
        return new Build(name, classPath, options);
    }

    private static String classPath(Path module) throws IOException {
        Path jar = find(module, "rollcall-.*(?<!-tests)\\.jar")
                .orElseThrow(() -> new IOException(module + " has not been built. Run its scripts/run once."));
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
