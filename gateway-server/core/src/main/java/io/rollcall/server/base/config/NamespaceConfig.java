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
 * The token options and the paths of the trust files in a namespace's section, before the files are read.
 * {@link ExternalTrust} describes the keys of both maps.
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
        return trust((key, path) -> InputFile.onDisk(path));
    }

    /**
     * Returns the namespace's token options and trust files.
     *
     * @param lookup returns the file for a configuration key, such as {@code trust-bundle}, and the path that the key
     *     has as its value
     */
    ExternalTrust trust(BiFunction<String, Path, InputFile> lookup) {
        return new ExternalTrust(name, options, new TreeMap<>(Maps.transformEntries(paths, lookup::apply)));
    }
}
