package io.rollcall.systemtests.process;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The shell functions that all scripts load. */
final class ScriptLibrary {
    private ScriptLibrary() {}

    /** Copies {@code scripts/lib.sh} and {@code scripts/lib/} into a temporary checkout. */
    static void copyTo(Path root) throws IOException {
        Path directory = Files.createDirectories(root.resolve("scripts/lib"));
        Files.copy(Checkout.path("scripts/lib.sh"), root.resolve("scripts/lib.sh"));
        try (Stream<Path> files = Files.list(Checkout.path("scripts/lib"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
    }
}
