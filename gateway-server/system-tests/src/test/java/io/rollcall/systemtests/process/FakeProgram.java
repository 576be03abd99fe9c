package io.rollcall.systemtests.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Writes executable shell scripts that imitate programs such as {@code mvn} and {@code java}. The tests for
 * {@code scripts/lib.sh} use these fakes.
 */
final class FakeProgram {
    private FakeProgram() {}

    static void write(Path file, String script) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
