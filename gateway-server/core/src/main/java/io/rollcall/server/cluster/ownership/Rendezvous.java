package io.rollcall.server.cluster.ownership;

import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/**
 * Distributes slots (groups of namespaces) among gateways by rendezvous hashing. All gateways compute the same result
 * without communicating. When a gateway joins or leaves, only the slots that it gains or loses change owners.
 */
final class Rendezvous {
    private Rendezvous() {}

    /** Returns a comparator that ranks gateway ids as owners of the given slot. The preferred owner sorts first. */
    static Comparator<String> order(int slot) {
        return Comparator.comparingLong(gateway -> weight(slot, gateway));
    }

    private static long weight(int slot, String gateway) {
        byte[] hash = Hashing.sha256()
                .hashString(slot + " " + gateway, StandardCharsets.UTF_8)
                .asBytes();
        return ByteBuffer.wrap(hash).getLong();
    }
}
