package io.rollcall.server.app;

import io.rollcall.server.app.command.Serve;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * A main class that waits for a file to exist before it starts the gateway, to simulate a store that is slow to load.
 */
public final class SlowStartGateway {
    /** The environment variable that holds the path of a file. Startup waits until that file exists. */
    public static final String RELEASE_FILE = "HELD_UNTIL";

    /** The line that is printed before the gateway starts to wait. */
    public static final String WAITING = "held";

    private SlowStartGateway() {}

    public static void main(String[] arguments) {
        Path file = Path.of(System.getenv(RELEASE_FILE));
        Serve.run(arguments, config -> {
            System.out.println(WAITING);
            while (!Files.exists(file)) {
                pause();
            }
            return Gateway.start(config);
        });
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(20);
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
