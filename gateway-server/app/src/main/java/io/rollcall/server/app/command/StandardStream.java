package io.rollcall.server.app.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A standard stream of this process that carries binary data instead of a file. */
enum StandardStream {
    INPUT(0),
    OUTPUT(1);

    private final String descriptor;

    StandardStream(int descriptor) {
        this.descriptor = Integer.toString(descriptor);
    }

    static boolean isSelectedBy(Path argument) {
        return argument.toString().equals("-");
    }

    /** Returns whether this stream is a terminal. {@link System#console} cannot answer that for a single stream. */
    boolean isTerminal() throws IOException, InterruptedException {
        // Prefer /proc, because a container image may have no other programs.
        Path link = Path.of("/proc/self/fd", descriptor);
        if (Files.isSymbolicLink(link)) {
            return Files.readSymbolicLink(link).toString().matches("/dev/(pts/.*|tty.*|console)");
        }
        return new ProcessBuilder("test", "-t", descriptor).inheritIO().start().waitFor() == 0;
    }
}
