package io.rollcall.mesh;

import io.rollcall.mesh.Endpoints.Endpoint;
import io.rollcall.server.namespace.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The endpoints of one service, in as few parts as keep each of them small enough. Each client is told of one part, and
 * the clients are spread over the parts.
 *
 * <pre>
 *   up to some 80,000 nodes    one part, which all clients get
 *   beyond                     2, 4, 8 … parts. When their number doubles, a client keeps half of its nodes
 * </pre>
 *
 * The node's id decides its part, so whoever registers many nodes can choose ids that all fall into one. The number of
 * parts has a limit for that reason.
 *
 * Immutable.
 */
final class EncodedEndpoints {
    /** gRPC's clients refuse messages of more than 4 MiB, again and again. */
    static final int MOST_BYTES = 3 << 20;

    /** Enough for 80 million nodes whose ids were not chosen to fall into one part. */
    static final int MOST_PARTS = 1 << 10;

    private final List<EncodedResource> parts;
    private final SortedMap<NodeId, String> leftOut;
    private final boolean isEmpty;

    private EncodedEndpoints(List<EncodedResource> parts, Endpoints endpoints) {
        this.parts = parts;
        this.leftOut = endpoints.leftOut();
        this.isEmpty = endpoints.endpoints().isEmpty();
    }

    static EncodedEndpoints of(String service, Endpoints endpoints, int mostBytes) {
        List<EncodedResource> parts = parts(service, endpoints.endpoints(), 1);
        while (parts.size() < MOST_PARTS && parts.stream().anyMatch(part -> part.size() > mostBytes)) {
            parts = parts(service, endpoints.endpoints(), 2 * parts.size());
        }
        return new EncodedEndpoints(parts, endpoints);
    }

    private static List<EncodedResource> parts(String service, List<Endpoint> endpoints, int count) {
        List<List<Endpoint>> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            parts.add(new ArrayList<>());
        }
        endpoints.forEach(one -> parts.get(place(one.node().value(), count)).add(one));
        return parts.stream()
                .map(part -> EncodedResource.of(ResourceMessages.endpoints(service, part)))
                .toList();
    }

    /**
     * Spreads numbers evenly, on every gateway in the same way: the last step of MurmurHash3.
     *
     * @param count a power of two
     */
    private static int place(int number, int count) {
        int hash = number;
        hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
        return (hash ^ (hash >>> 16)) & (count - 1);
    }

    /** @param client any number that a client keeps */
    EncodedResource partOf(int client) {
        return parts.get(place(client, parts.size()));
    }

    int parts() {
        return parts.size();
    }

    boolean isEmpty() {
        return isEmpty;
    }

    SortedMap<NodeId, String> leftOut() {
        return leftOut;
    }
}
