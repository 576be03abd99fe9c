package io.rollcall.server.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates files in the source repository, regardless of which module's tests are running. */
public final class Checkout {
    private static final Path ROOT = root(Path.of("").toAbsolutePath());

    private Checkout() {}

    private static Path root(Path from) {
        for (Path directory = from; directory != null; directory = directory.getParent()) {
            if (Files.exists(directory.resolve("scripts/lib.sh"))) {
                return directory;
            }
        }
        throw new AssertionError(from + " is not inside a checkout");
    }

    /** Resolves a path against the repository root, and returns the absolute path. */
    public static Path path(String path) {
        return ROOT.resolve(path);
    }

    /** Returns the class path for running an already built module: its jar, followed by its libraries. */
    public static String classPath(String module, String artifact) {
        Path target = path(module).resolve("target");
        return target.resolve(artifact + ".jar") + ":" + target.resolve("lib") + "/*";
    }
}
