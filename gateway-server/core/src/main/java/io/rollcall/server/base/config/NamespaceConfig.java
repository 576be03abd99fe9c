package io.rollcall.server.base.config;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The configuration of a namespace that has its own CA and token issuer. It holds the same values as
 * {@link ExternalTrust}, under the same keys, but has only the path of each file instead of the file itself.
 */
public record NamespaceConfig(NamespaceName name, Map<String, String> options, Map<String, Path> paths) {
    public NamespaceConfig {
        options = ImmutableMap.copyOf(options);
        paths = ImmutableMap.copyOf(paths);
    }

    /**
     * Returns the files that the gateway uses to validate the namespace's certificates and tokens. These files are
     * always reloaded together.
     */
    public List<Path> files() {
        return List.copyOf(paths.values());
    }

    /** Returns the namespace's token options and trust files, with each file to be read from this gateway's disk. */
    public ExternalTrust trustOnDisk() {
        return trust((_, path) -> InputFile.onDisk(path));
    }

    /**
     * Returns the namespace's token options and trust files.
     *
     * @param lookup supplies each file. It receives a configuration key, such as {@code trust-bundle}, and the path
     *     that is configured under that key.
     */
    ExternalTrust trust(BiFunction<String, Path, InputFile> lookup) {
        return new ExternalTrust(name, options, new TreeMap<>(Maps.transformEntries(paths, lookup::apply)));
    }
}
