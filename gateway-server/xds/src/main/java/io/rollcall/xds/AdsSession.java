package io.rollcall.xds;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.rollcall.server.api.registry.EncodedEntries;
import io.rollcall.server.api.registry.EncodedReply;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The protocol state of one xDS Aggregated Discovery Service (ADS) stream, in the state-of-the-world variant. The state
 * consists of the client's subscriptions and the resources sent so far. This class does no I/O. An example exchange for
 * a service named "raft":
 *
 * <pre>
 *   client:   requests the cluster "raft"
 *   gateway:  sends the cluster, with nonce 1
 *   client:   repeats its request with nonce 1 (an ACK); the gateway sends nothing
 *   client:   requests the endpoints of "raft"
 *   gateway:  sends the endpoints, with nonce 2
 *   client:   repeats its request with nonce 2 and an error (a NACK); the gateway sends nothing
 *   gateway:  after a node has left the service, sends the changed endpoints, with nonce 3
 * </pre>
 *
 * Each request names one resource type and lists all the resources of that type that the client wants. A request
 * therefore replaces the previous request for the same type. The gateway does not check a request's nonce and version
 * against the values sent on this stream, because the client may have received its nonce and version on another stream
 * or from another gateway. The request's {@code node} field is ignored, because the client's identity comes only from
 * its credentials.
 *
 * <p>This class is not thread-safe.
 */
final class AdsSession {
    private static final long NONE = -1;

    private final int clientHash;
    private final Map<ResourceType, ResourceSubscription> subscriptions = new EnumMap<>(ResourceType.class);
    /**
     * The revision of the namespace with which the client is up to date, because all responses for that revision have
     * been sent. It is {@link #NONE} if there is no such revision. The session stores only the revision number, to
     * avoid keeping large resources in memory.
     */
    private long sentRevision = NONE;

    private long responseCount;

    /**
     * @param clientHash a hash of the client's identity. If a service is very large, each client receives only a subset
     *     of the service's endpoints, and this hash selects the subset; see {@link EncodedEndpoints#shardFor}.
     */
    AdsSession(int clientHash) {
        this.clientHash = clientHash;
    }

    /** @param nonce the value that the client echoes in its ACK or NACK */
    record Response(ResourceType type, String nonce, List<EncodedResource> resources) {
        /** Returns the approximate encoded size in bytes. */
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

    /**
     * Records that the client has accepted (ACK) or rejected (NACK) a response for this resource type. Returns false if
     * there was no unacknowledged response.
     */
    boolean acknowledge(ResourceType type) {
        ResourceSubscription subscription = subscriptions.get(type);
        return subscription != null && subscription.acknowledge();
    }

    /**
     * Replaces the client's subscription for this resource type with the given resource names. Returns whether the
     * names changed.
     */
    boolean subscribe(ResourceType type, List<String> names) {
        boolean changed =
                subscriptions.computeIfAbsent(type, ResourceSubscription::new).subscribe(names);
        if (changed) {
            sentRevision = NONE;
        }
        return changed;
    }

    /**
     * Returns the next response, or empty if the client is up to date with these resources.
     *
     * @throws io.rollcall.server.base.error.RefusedException if a wildcard subscription matches too many resources
     */
    Optional<Response> next(Resources resources) {
        if (resources.revision() == sentRevision) {
            return Optional.empty();
        }
        for (Map.Entry<ResourceType, ResourceSubscription> entry : subscriptions.entrySet()) {
            Optional<List<EncodedResource>> pending = entry.getValue().next(resources, clientHash);
            if (pending.isPresent()) {
                return Optional.of(new Response(entry.getKey(), Long.toString(++responseCount), pending.get()));
            }
        }
        sentRevision = resources.revision();
        return Optional.empty();
    }

    /** Returns the approximate memory use in bytes. */
    long retainedBytes() {
        return subscriptions.values().stream()
                        .mapToLong(ResourceSubscription::retainedNames)
                        .sum()
                * AdsRequest.BYTES_PER_NAME;
    }
}
