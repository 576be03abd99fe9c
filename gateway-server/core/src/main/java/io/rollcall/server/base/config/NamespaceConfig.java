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

    /** Returns the trust with the files on this gateway's disk. */
    public ExternalTrust trustOnDisk() {
        return trust((key, path) -> InputFile.onDisk(path));
    }

    /** @param lookup returns the file for a key of the section and its path */
    ExternalTrust trust(BiFunction<String, Path, InputFile> lookup) {
        return new ExternalTrust(name, options, new TreeMap<>(Maps.transformEntries(paths, lookup::apply)));
    }
}
