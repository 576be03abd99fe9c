package io.rollcall.server.store;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Generates unique ids for registries and for the branches of their history (comparable to PostgreSQL timelines). */
public final class RegistryIds {
    private static final int BYTES = 8;

    private RegistryIds() {}

    /**
     * Returns a random, nonzero number that identifies a branch of the registry's history. Two such numbers collide
     * with a probability of 2^-64.
     */
    public static long newBranch(SecureRandom random) {
        long number = random.nextLong();
        return number == 0 ? 1 : number;
    }

    /** Returns a new registry id, which consists of 16 random hexadecimal digits. */
    public static String newId(SecureRandom random) {
        byte[] id = new byte[BYTES];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }
}
