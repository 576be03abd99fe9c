package io.rollcall.bench;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A build of the gateway.
 *
 * @param name for the tables
 * @param classPath of its jars
 * @param options of its JVM
 */
record Build(String name, String classPath, List<String> options) {
    /** The name of the one to compare with. */
    static final String BASELINE = "baseline";

    /** With which {@code scripts/run} starts it, from the root of a checkout; early builds have none. */
    private static final String JVM_OPTIONS = "gateway-server/jvm.options";

    /** The one that the benchmarks were built with; they run in the root of its checkout. */
    static final Build THIS = new Build("gateway", System.getProperty("java.class.path"), List.of("@" + JVM_OPTIONS));

    /**
     * Returns the build of another checkout, to compare with, with the options that its own {@code scripts/run} sets.
     *
     * @throws IOException if it is not built
     */
    static Build at(Path checkout) throws IOException {
        Path target = checkout.resolve("gateway-server/target");
        Path jar = target.resolve("rollcall-gateway-server.jar");
        if (!Files.exists(jar)) {
            throw new IOException("there is no " + jar + "; build the gateway there first");
        }
        Path options = checkout.resolve(JVM_OPTIONS);
        return new Build(
                BASELINE,
                jar + ":" + target.resolve("lib") + "/*",
                Files.exists(options) ? List.of("@" + options) : List.of());
    }

    /**
     * Returns this build in its checkout, as {@code scripts/run} starts it: with the archive of classes, if there is one.
     *
     * @throws IOException if it is not built
     */
    static Build withArchive(Path checkout) throws IOException {
        Build there = at(checkout);
        try (Stream<Path> files = Files.list(checkout.resolve("gateway-server/target"))) {
            List<String> options = new ArrayList<>(there.options());
            files.filter(file -> file.toString().endsWith(".jsa"))
                    .forEach(archive -> options.add("-XX:SharedArchiveFile=" + archive));
            return new Build(THIS.name(), there.classPath(), options);
        }
    }

    /** Returns this build, and the one to compare it with, if there is one. */
    List<Build> and(@Nullable Build baseline) {
        return baseline == null ? List.of(this) : List.of(this, baseline);
    }

    /** Returns options of its gateway, with which nodes may change as often as they can. */
    List<String> unlimitedChanges() throws IOException {
        List<String> options = new ArrayList<>(List.of("--quota-changes", "10000000"));
        if (knows("--quota-member-changes")) {
            options.addAll(List.of("--quota-member-changes", "10000000"));
        }
        return options;
    }

    /** Whether its gateway knows an option; an older build may lack it, and what it sets. */
    private boolean knows(String option) throws IOException {
        Process help = new ProcessBuilder(ServerProcess.JAVA, "-cp", classPath, "io.rollcall.server.Main", "--help")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (InputStream printed = help.getInputStream()) {
            return new String(printed.readAllBytes(), StandardCharsets.UTF_8).contains(option);
        }
    }
}
