package io.rollcall.bench;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A compiled version of the gateway that can be benchmarked.
 *
 * @param name the build's label in the result tables
 * @param home the directory of the installation
 */
record Build(String name, Path home) {
    /** The label that the result tables use for the gateway built from this checkout. */
    static final String GATEWAY = "gateway";

    /** The label that the result tables use for the comparison gateway, which is built from another checkout. */
    static final String BASELINE = "baseline";

    /**
     * Returns the build of the given checkout. Its programs run from {@code target/bench-release}, where
     * {@code scripts/bench} has installed the checkout's release.
     *
     * @throws IOException if the checkout has not been built
     */
    static Build at(String name, Path checkout) throws IOException {
        return new Build(name, checkout.resolve("target/bench-release").toRealPath());
    }

    /**
     * Returns the command line that runs {@code program}, which is {@code rollcall} or {@code rollcall-gateway}, from
     * this build.
     */
    List<String> command(String program, String... arguments) {
        return Lists.asList(home.resolve("bin").resolve(program).toString(), arguments);
    }

    /** Runs a program, which must succeed, and returns its wall time. */
    Duration run(String program, String... arguments) throws IOException, InterruptedException {
        long start = System.nanoTime();
        ProcessBuilder builder = new ProcessBuilder(command(program, arguments)).redirectErrorStream(true);
        builder.environment().remove("JAVA_OPTS");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(program + " failed: " + output);
        }
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
