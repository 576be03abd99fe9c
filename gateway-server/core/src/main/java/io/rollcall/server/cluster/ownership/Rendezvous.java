package io.rollcall.server.cluster.ownership;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Distributes slots (groups of namespaces) among gateways by rendezvous hashing. All gateways compute the same result
 * without communicating. When a gateway joins or leaves, only the slots that it gains or loses change owners.
 * Immutable.
 */
final class Rendezvous {
    private final List<String> gateways;
    private final List<List<String>> orders;

    /** @param gateways the gateway ids */
    Rendezvous(int slots, List<String> gateways) {
        this.gateways = List.copyOf(gateways);
        this.orders = IntStream.range(0, slots)
                .mapToObj(slot -> gateways.stream()
                        .sorted(Comparator.comparingLong(gateway -> weight(slot, gateway)))
                        .toList())
                .toList();
    }

    boolean hasGateways(List<String> others) {
        return gateways.equals(others);
    }

    /** Returns the gateways in order of preference for owning a slot. */
    List<String> order(int slot) {
        return orders.get(slot);
    }

    private static long weight(int slot, String gateway) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256")
                    .digest((slot + " " + gateway).getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(hash).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every JDK must provide it", e);
        }
    }
}
