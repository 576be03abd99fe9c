package io.rollcall.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a build of the gateway or of the command line, because builds of different commits can have the same
 * version.
 *
 * @param version such as {@code 0.1.0-SNAPSHOT}
 * @param commit such as {@code c7593c7a6}, followed by {@code -dirty} if the sources had uncommitted changes. It is
 *     empty if the sources did not come from Git, or if the build is too old to report its commit.
 */
public record Build(String version, Optional<String> commit) {
    private static final Pattern WITH_COMMIT = Pattern.compile("(.+) \\(commit (\\S+)\\)");

    /**
     * Returns the running program's build. Each call reads a resource.
     *
     * @throws UncheckedIOException if the program's jar cannot be read
     */
    public static Build current() {
        // Only the programs' jars have this file. If this module had it, each commit would rebuild all modules.
        try (InputStream file = Build.class.getResourceAsStream("/META-INF/rollcall-commit")) {
            String commit = file == null ? "" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
            return new Build(Version.current(), commit.isEmpty() ? Optional.empty() : Optional.of(commit));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the commit of this build", e);
        }
    }

    /** Reverses {@link #toString}. Any other text counts as a version without a commit. */
    public static Build parse(String text) {
        Matcher parts = WITH_COMMIT.matcher(text);
        return parts.matches()
                ? new Build(parts.group(1), Optional.of(parts.group(2)))
                : new Build(text, Optional.empty());
    }

    /** Returns text such as {@code 0.1.0-SNAPSHOT (commit c7593c7a6)}. Gateways publish it to each other in etcd. */
    @Override
    public String toString() {
        return version + commit.map(id -> " (commit " + id + ")").orElse("");
    }
}
