package io.rollcall.server.store.etcd;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Distributes slots among gateways by rendezvous hashing: all gateways agree without asking each other, and only the slots of
 * a gateway that comes or goes change hands. Immutable.
 */
final class Rendezvous {
    private final List<String> gateways;
    private final List<List<String>> orders;

    /** @param gateways their ids */
    Rendezvous(int slots, List<String> gateways) {
        this.gateways = List.copyOf(gateways);
        this.orders = IntStream.range(0, slots)
                .mapToObj(slot -> gateways.stream()
                        .sorted(Comparator.comparingLong(gateway -> weight(slot, gateway)))
                        .toList())
                .toList();
    }

    boolean isOf(List<String> others) {
        return gateways.equals(others);
    }

    /** Returns the gateways in the order in which they are to decide for a slot. */
    List<String> order(int slot) {
        return orders.get(slot);
    }

    private static long weight(int slot, String gateway) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256")
                    .digest((slot + " " + gateway).getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(hash).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
