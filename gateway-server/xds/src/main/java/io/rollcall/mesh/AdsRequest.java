package io.rollcall.mesh;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.identity.Quoted;
import java.util.List;
import java.util.Optional;

/**
 * What a request says that matters here. It is all that the gateway keeps of the request while it waits for a thread:
 * the message itself may be much larger, as may its unknown fields in memory.
 *
 * @param names all that the client wants of this type, at most {@link #MOST_NAMES}
 * @param isAnswer whether it has a nonce, and so answers a response of this stream or of an earlier one
 * @param rejection why the client rejects that response (NACK), for people; empty: it accepts it
 */
record AdsRequest(ResourceType type, List<String> names, boolean isAnswer, Optional<String> rejection) {
    /** For each type. */
    static final int MOST_NAMES = 100;

    /** What a name takes in memory: its text, its place in a set, and what was sent of it. */
    static final int NAME_BYTES = 256;

    /** A capability may have 128 characters. */
    private static final int LONGEST_NAME = Resources.CAPABILITY.length() + 128;

    private static final int LONGEST_REJECTION = 300;

    /**
     * @throws io.rollcall.server.failure.RefusedException if the names are too many or too long, or the gateway has no
     *     such resources
     */
    static AdsRequest of(DiscoveryRequest request) {
        return new AdsRequest(
                ResourceType.of(request.getTypeUrl()),
                checked(request.getResourceNamesList()),
                !request.getResponseNonce().isEmpty(),
                request.hasErrorDetail()
                        ? Optional.of(Quoted.plain(request.getErrorDetail().getMessage(), LONGEST_REJECTION))
                        : Optional.empty());
    }

    private static List<String> checked(List<String> names) {
        if (names.size() > MOST_NAMES) {
            throw Refusal.BAD_FIELD.because(
                    "resource_names: " + names.size() + " names (expected: at most " + MOST_NAMES + ")");
        }
        for (String name : names) {
            if (name.isEmpty() || name.length() > LONGEST_NAME) {
                throw Refusal.BAD_FIELD.because(
                        "resource_names: one of " + name.length() + " characters (expected: 1.." + LONGEST_NAME + ")");
            }
        }
        return List.copyOf(names);
    }

    /** Returns about how much memory it takes. */
    long heldBytes() {
        return (long) names.size() * NAME_BYTES;
    }
}
