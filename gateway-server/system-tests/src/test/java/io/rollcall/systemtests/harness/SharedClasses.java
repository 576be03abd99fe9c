package io.rollcall.systemtests.harness;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The class-data archive that shortens a gateway's start. {@code scripts/lib.sh} creates it once for each build. */
public final class SharedClasses {
    /** The options follow this line, one per line. Earlier lines are progress messages. */
    private static final String MARKER = "options:";

    private static List<String> options;

    private SharedClasses() {}

    /** Returns the JVM options that use the archive. They name none if it could not be created. */
    public static synchronized List<String> options() {
        if (options == null) {
            options = make(Checkout.path("scripts/lib.sh"), Path.of(System.getProperty("java.home")));
        }
        return options;
    }

    /** Creates the archive in the checkout that this {@code lib.sh} belongs to, and returns the options for it. */
    public static List<String> make(Path library, Path javaHome) {
        String script = "set -euo pipefail; source \"$1\"; archive_gateway_classes; use_class_archive \"$GATEWAY\"; "
                + "printf '%s\\n' " + MARKER + " \"${CLASS_ARCHIVE[@]}\"";
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-c", script, "bash", library.toString()).redirectErrorStream(true);
        builder.environment().merge("PATH", javaHome.resolve("bin").toString(), (path, own) -> own + ":" + path);
        try {
            Process process = builder.start();
            List<String> output = process.inputReader().lines().toList();
            if (process.waitFor() != 0) {
                throw new AssertionError("lib.sh failed: " + output);
            }
            int marker = output.indexOf(MARKER);
            output.subList(0, marker).forEach(System.out::println);
            return output.subList(marker + 1, output.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted", e);
        }
    }
}
