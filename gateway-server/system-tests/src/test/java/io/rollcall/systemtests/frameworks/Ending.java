package io.rollcall.systemtests.frameworks;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The ways in which {@link EndingsIT} ends a program. A program creates the file {@code serving} in its working
 * directory, and then waits for the file {@code end} or {@code throw}.
 */
public enum Ending {
    NORMAL_END("Normal end"),
    CTRL_C("Ctrl-C"),
    SIGTERM("SIGTERM"),
    EXCEPTION("Exception"),
    KILL("`kill -9`");

    /** The exception's message, which must appear in the program's output, but must not reach the gateway. */
    static final String SECRET = "the password is swordfish";

    /** The Python form of {@link #serve}. */
    static final String PYTHON = """
            import os, time

            def serve():
                open("serving", "w").close()
                while not os.path.exists("end"):
                    if os.path.exists("throw"):
                        raise LookupError("%s")
                    time.sleep(0.05)

            """.formatted(SECRET);

    /** The heading of the column in the table of {@link EndingsIT}. */
    final String heading;

    Ending(String heading) {
        this.heading = heading;
    }

    /** Stands in for the work of a Java program, and returns its exit code. */
    public static int serve() throws InterruptedException {
        try {
            new File("serving").createNewFile();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        while (!new File("end").exists()) {
            if (new File("throw").exists()) {
                throw new ArithmeticException(SECRET);
            }
            Thread.sleep(50);
        }
        return 0;
    }
}
