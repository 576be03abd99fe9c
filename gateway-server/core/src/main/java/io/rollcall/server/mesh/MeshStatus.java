package io.rollcall.server.mesh;

import io.rollcall.server.namespace.NodeId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How the mesh clients of one namespace are doing.
 *
 * @param streams that are open
 * @param leftOut nodes that no client is told of in a service that it asked for, and why
 * @param nacks since the gateway started
 * @param lastNack the latest of them
 */
public record MeshStatus(int streams, SortedMap<NodeId, String> leftOut, long nacks, Optional<Nack> lastNack) {
    /** There have been no clients. */
    public static final MeshStatus NOTHING = new MeshStatus(0, new TreeMap<>(), 0, Optional.empty());

    public MeshStatus {
        leftOut = Collections.unmodifiableSortedMap(new TreeMap<>(leftOut));
    }
}
