package io.rollcall.server.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the files of this checkout from the tests of any module. */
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

    /** Returns the absolute form of a path that is relative to the root of the checkout. */
    public static Path path(String path) {
        return ROOT.resolve(path);
    }

    /** Returns the class path of a program that has been built: the module's jar and its libraries. */
    public static String classPath(String module, String artifact) {
        Path target = path(module).resolve("target");
        return target.resolve(artifact + ".jar") + ":" + target.resolve("lib") + "/*";
    }
}
