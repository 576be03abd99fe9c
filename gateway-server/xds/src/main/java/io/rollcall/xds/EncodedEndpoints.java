package io.rollcall.xds;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.xds.Endpoints.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The encoded endpoints of one service, split into shards (subsets) that are each small enough for one gRPC message.
 * Each client receives one shard, and clients are spread evenly across the shards.
 *
 * <p>A service of up to about 80,000 nodes has a single shard, which all clients receive. For larger services, the
 * number of shards is doubled until every shard fits. A doubling splits each shard in two, so a client keeps about half
 * of the endpoints that it had, instead of getting entirely different ones.
 *
 * <p>A node's ID determines its shard. A tenant could choose IDs that all fall into the same shard, so that splitting
 * never makes the shard small enough. Splitting therefore stops at {@link #MAX_SHARDS}.
 *
 * <p>This class is immutable.
 */
record EncodedEndpoints(List<EncodedResource> shards, SortedMap<NodeId, String> excludedNodes, boolean isEmpty) {
    /**
     * The maximum size in bytes of one shard of an endpoint list. The limit is below 4 MiB because gRPC clients reject
     * larger messages by default.
     */
    static final int MAX_SHARD_BYTES = 3 << 20;

    /**
     * The maximum number of shards per service. This is enough for 80 million nodes, unless the node IDs were chosen to
     * fall into the same shard.
     */
    static final int MAX_SHARDS = 1 << 10;

    static EncodedEndpoints of(String service, Endpoints endpoints, int maxBytes) {
        List<EncodedResource> shards = shards(service, endpoints.endpoints(), 1);
        while (shards.size() < MAX_SHARDS && shards.stream().anyMatch(shard -> shard.size() > maxBytes)) {
            shards = shards(service, endpoints.endpoints(), 2 * shards.size());
        }
        return new EncodedEndpoints(
                shards, endpoints.excludedNodes(), endpoints.endpoints().isEmpty());
    }

    private static List<EncodedResource> shards(String service, List<Endpoint> endpoints, int count) {
        List<List<Endpoint>> shards = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            shards.add(new ArrayList<>());
        }
        endpoints.forEach(endpoint ->
                shards.get(shardIndex(endpoint.node().value(), count)).add(endpoint));
        return shards.stream()
                .map(shard -> EncodedResource.of(ResourceMessages.endpoints(service, shard)))
                .toList();
    }

    /**
     * Maps a node ID or client hash to a shard index with the MurmurHash3 finalizer, which spreads keys evenly and
     * gives the same result on every gateway.
     *
     * @param count the number of shards, which must be a power of two
     */
    private static int shardIndex(int key, int count) {
        int hash = key;
        hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
        return (hash ^ (hash >>> 16)) & (count - 1);
    }

    /**
     * Returns the shard (subset of the service's endpoints) that a client receives.
     *
     * @param clientHash a number that is always the same for a given client, such as a hash of its identity
     */
    EncodedResource shardFor(int clientHash) {
        return shards.get(shardIndex(clientHash, shards.size()));
    }
}
