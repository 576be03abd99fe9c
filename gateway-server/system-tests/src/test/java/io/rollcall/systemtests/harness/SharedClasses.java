package io.rollcall.systemtests.harness;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Provides the JVM class data sharing (CDS) archive that speeds up gateway startup. {@code scripts/lib.sh} creates the
 * archive once for each build.
 */
public final class SharedClasses {
    private static List<String> options;

    private SharedClasses() {}

    /**
     * Returns the JVM options that enable the archive, creating the archive if necessary. If creation fails, the
     * returned options run the JVM without an archive.
     */
    public static synchronized List<String> options() {
        if (options == null) {
            options = createArchive(Checkout.path("scripts/lib.sh"), Path.of(System.getProperty("java.home")));
        }
        return options;
    }

    /**
     * Creates the class data sharing archive, and returns the JVM options that enable it.
     *
     * @param library the path of the {@code lib.sh} to run. The archive is created in the checkout that contains that
     *     script.
     */
    public static List<String> createArchive(Path library, Path javaHome) {
        String script = "set -euo pipefail; source \"$1\"; gateway_class_archive create";
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script, "bash", library.toString());
        builder.environment().put("JAVA_HOME", javaHome.toString());
        try {
            Process process = builder.start();
            List<String> output = process.inputReader().lines().toList();
            process.errorReader().lines().forEach(System.out::println);
            if (process.waitFor() != 0) {
                throw new AssertionError("lib.sh failed: " + output);
            }
            return output.isEmpty()
                    ? List.of("-Xshare:auto")
                    : List.of("-Xshare:auto", "-XX:SharedArchiveFile=" + output.getFirst(), "-Xlog:cds=off");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted", e);
        }
    }
}
