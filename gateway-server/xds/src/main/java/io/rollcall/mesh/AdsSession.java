package io.rollcall.mesh;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.server.registry.grpc.EncodedEntries;
import io.rollcall.server.registry.grpc.EncodedReply;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one client has asked for and been sent on its stream: the xDS protocol (aggregated, state of the world), without
 * the stream.
 *
 * <pre>
 *   request  CLUSTERS [raft]             response  CLUSTERS [raft]      version 5d41…, nonce 1
 *   request  CLUSTERS [raft], nonce 1    (an ACK: nothing to send)
 *   request  ENDPOINTS [raft]            response  ENDPOINTS [raft]     version 7d79…, nonce 2
 *   request  ENDPOINTS [raft], nonce 2, error   (a NACK: nothing to send until raft's endpoints change)
 *   node 3 leaves                        response  ENDPOINTS [raft]     version 9a02…, nonce 3
 * </pre>
 *
 * Each request says all that its client wants, so the latest one counts, whatever its nonce and version: they may come
 * from another stream or gateway. Nothing in a request says who the client is; {@code node} is ignored.
 *
 * <p>Not thread-safe.
 */
final class AdsSession {
    private static final long NONE = -1;

    private final int client;
    private final Map<ResourceType, Subscription> subscriptions = new EnumMap<>(ResourceType.class);
    /** The revision of which everything has been sent; a number, for the resources themselves are large. */
    private long done = NONE;

    private long responses;

    /** @param client as for {@link EncodedEndpoints#partOf} */
    AdsSession(int client) {
        this.client = client;
    }

    /** @param nonce the client repeats it when it answers */
    record Response(ResourceType type, String nonce, List<EncodedResource> resources) {
        /** Returns about how many bytes it has. */
        long size() {
            return resources.stream().mapToLong(EncodedResource::size).sum();
        }

        EncodedReply encoded() {
            EncodedEntries entries = new EncodedEntries();
            resources.forEach(resource -> resource.addTo(entries));
            return EncodedReply.of(
                    DiscoveryResponse.newBuilder()
                            .setTypeUrl(type.url())
                            .setVersionInfo(EncodedResource.version(resources))
                            .setNonce(nonce)
                            .build(),
                    entries);
        }
    }

    /** Returns whether a request with a nonce answers a response of this stream, each of which is answered once. */
    boolean takeAnswer(ResourceType type) {
        Subscription subscription = subscriptions.get(type);
        return subscription != null && subscription.takeAnswer();
    }

    /** Takes the names of a request, in place of those before. Returns whether they are others than before. */
    boolean subscribe(ResourceType type, List<String> names) {
        boolean isChange =
                subscriptions.computeIfAbsent(type, Subscription::new).subscribe(names);
        if (isChange) {
            done = NONE;
        }
        return isChange;
    }

    /**
     * Returns the next response; empty: the client has everything that these resources have for it.
     *
     * @throws io.rollcall.server.failure.RefusedException if it asked for more than it may
     */
    Optional<Response> next(Resources resources) {
        if (resources.revision() == done) {
            return Optional.empty();
        }
        for (Map.Entry<ResourceType, Subscription> one : subscriptions.entrySet()) {
            Optional<List<EncodedResource>> due = one.getValue().next(resources, client);
            if (due.isPresent()) {
                return Optional.of(new Response(one.getKey(), Long.toString(++responses), due.get()));
            }
        }
        done = resources.revision();
        return Optional.empty();
    }

    /** Returns about how much memory it takes. */
    long heldBytes() {
        return subscriptions.values().stream()
                        .mapToLong(Subscription::heldNames)
                        .sum()
                * AdsRequest.NAME_BYTES;
    }
}
