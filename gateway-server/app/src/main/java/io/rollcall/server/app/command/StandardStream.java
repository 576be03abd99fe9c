package io.rollcall.server.app.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Standard input or standard output, when a command uses it instead of a file to read or write binary data. */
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
        // Use /proc if it is available. The fallback below runs the program "test", which a container image may not
        // include.
        Path link = Path.of("/proc/self/fd", descriptor);
        if (Files.isSymbolicLink(link)) {
            return Files.readSymbolicLink(link).toString().matches("/dev/(pts/.*|tty.*|console)");
        }
        return new ProcessBuilder("test", "-t", descriptor).inheritIO().start().waitFor() == 0;
    }
}
