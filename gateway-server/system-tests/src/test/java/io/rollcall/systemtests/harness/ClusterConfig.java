package io.rollcall.systemtests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Adapts a single gateway's configuration file to etcd, where the namespaces must be applied instead. They are applied
 * only through the first gateway, so that a restart or another gateway must find them in etcd.
 */
public record ClusterConfig(Path file, String etcdPrefix) {
    private static final Pattern NAMESPACES = Pattern.compile("(?m)^namespaces:.*\n(?: .*\n)*+");
    private static final Set<String> APPLIED = new HashSet<>();

    /** Returns a copy of the file without its namespaces. After a change to the file, call this method again. */
    public static synchronized Path withoutNamespaces(Path file) {
        try {
            String text = Files.readString(file);
            String settings = NAMESPACES.matcher(text).replaceFirst("");
            Path copy = file.resolveSibling("etcd-" + file.getFileName());
            if (!Files.exists(copy) && settings.equals(text)) {
                return file;
            }
            if (!Files.exists(copy) || !Files.readString(copy).equals(settings)) {
                TenantFiles.write(copy, settings);
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the file has namespaces that no gateway has applied yet. */
    boolean isPending() {
        synchronized (APPLIED) {
            return !APPLIED.contains(key()) && !withoutNamespaces(file).equals(file);
        }
    }

    /** Passes the file to {@code apply}, unless that has already succeeded for this directory and etcd prefix. */
    public void applyOnce(Consumer<Path> apply) {
        synchronized (APPLIED) {
            if (isPending()) {
                apply.accept(file);
                APPLIED.add(key());
            }
        }
    }

    private String key() {
        return file.getParent() + " " + etcdPrefix;
    }
}
