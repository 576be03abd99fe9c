package io.rollcall.protocol;

import java.util.List;
import java.util.Map;

/** Recognizes the nodes and the metadata of Rollcall's adapters. */
public final class Adapters {
    public static final String TORCHRUN = "torchrun";

    /** The display name of each adapter's product, by the capability with which the adapter's nodes register. */
    public static final Map<String, String> NAMES = Map.of(
            "ratis", "Ratis", "jgroups", "JGroups", "pekko", "Pekko", "hazelcast", "Hazelcast", TORCHRUN, TORCHRUN);

    private Adapters() {}

    /**
     * Returns whether a metadata key of a node belongs to Rollcall's own software rather than to the application. The
     * supervisor and the adapters use such keys to coordinate the nodes.
     */
    public static boolean isInternalKey(String key, List<String> capabilities) {
        String prefix = key.substring(0, Math.max(0, key.indexOf('.')));
        return key.startsWith(SupervisorStatus.PREFIX) || (NAMES.containsKey(prefix) && capabilities.contains(prefix));
    }
}
