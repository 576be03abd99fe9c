package io.rollcall.xds;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.text.Printable;
import java.util.List;
import java.util.Optional;

/**
 * The parts of an xDS {@code DiscoveryRequest} that the gateway uses. While a request waits for a worker thread, the
 * gateway keeps only this record. The whole parsed message can be much larger, especially if it has unknown fields.
 *
 * @param type the resource type, or empty if the gateway does not serve it. Nothing else is kept of such a request.
 * @param names the names of all resources of this type that the client subscribes to; at most {@link #MAX_NAMES} names
 * @param hasNonce whether the request carries a nonce. A request with a nonce accepts (ACK) or rejects (NACK) an
 *     earlier response. That response may have been sent on a previous stream.
 * @param errorDetail the human-readable error detail of a NACK, or empty if the request is not a NACK
 */
record AdsRequest(Optional<ResourceType> type, List<String> names, boolean hasNonce, Optional<String> errorDetail) {
    /** The maximum number of resource names that a client may subscribe to, per resource type. */
    static final int MAX_NAMES = 100;

    /**
     * The estimated memory use of one subscribed resource name, in bytes. The estimate covers the name string, the
     * name's entry in the set of names, and the resource version that was last sent.
     */
    static final int BYTES_PER_NAME = 256;

    /**
     * The length of the longest valid resource name, which is the prefix {@code capability/} followed by a capability
     * name of 128 characters.
     */
    private static final int MAX_NAME_LENGTH = Resources.CAPABILITY_PREFIX.length() + 128;

    private static final int MAX_ERROR_DETAIL_LENGTH = 300;

    /**
     * @throws io.rollcall.server.base.error.RefusedException if there are too many names, a name is empty or too long,
     *     or the resource type is missing
     */
    static AdsRequest of(DiscoveryRequest request) {
        if (request.getTypeUrl().isEmpty()) {
            throw Refusal.BAD_FIELD.because("type_url: missing (required in every request on an ADS stream)");
        }
        Optional<ResourceType> type = ResourceType.of(request.getTypeUrl());
        if (type.isEmpty()) {
            return new AdsRequest(type, List.of(), false, Optional.empty());
        }
        return new AdsRequest(
                type,
                validateNames(request.getResourceNamesList()),
                !request.getResponseNonce().isEmpty(),
                request.hasErrorDetail()
                        ? Optional.of(Printable.line(request.getErrorDetail().getMessage(), MAX_ERROR_DETAIL_LENGTH))
                        : Optional.empty());
    }

    private static List<String> validateNames(List<String> names) {
        if (names.size() > MAX_NAMES) {
            throw Refusal.BAD_FIELD.because(
                    "resource_names: " + names.size() + " names (expected: at most " + MAX_NAMES + ")");
        }
        for (String name : names) {
            if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
                throw Refusal.BAD_FIELD.because("resource_names: a name has " + name.length()
                        + " characters (expected: from 1 to " + MAX_NAME_LENGTH + ")");
            }
        }
        return List.copyOf(names);
    }

    /** Returns the approximate memory use in bytes. */
    long retainedBytes() {
        return (long) names.size() * BYTES_PER_NAME;
    }
}
