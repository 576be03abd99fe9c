package io.rollcall.demo;

import java.io.IOException;
import java.io.InputStream;

/**
 * Detects that the parent process has exited, by waiting for end of file on standard input. Standard input is a pipe
 * from the parent, so it closes when the parent exits for any reason.
 */
final class ParentWatch {

    private ParentWatch() {}

    static void runOnEof(InputStream input, Runnable action) {
        Thread reader = new Thread(
                () -> {
                    awaitEof(input);
                    action.run();
                },
                "parent-watch");
        reader.setDaemon(true);
        reader.start();
    }

    private static void awaitEof(InputStream input) {
        try {
            while (input.read() >= 0) {
                // Discard the input; only end of file matters.
            }
        } catch (IOException e) {
            System.err.println("cannot read standard input: " + e.getMessage());
        }
    }
}
