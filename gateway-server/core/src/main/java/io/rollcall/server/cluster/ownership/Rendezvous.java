package io.rollcall.server.cluster.ownership;

import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
        byte[] hash = Hashing.sha256()
                .hashString(slot + " " + gateway, StandardCharsets.UTF_8)
                .asBytes();
        return ByteBuffer.wrap(hash).getLong();
    }
}
