package io.rollcall.server.tenant.change;

import java.security.SecureRandom;
import java.util.stream.Collectors;

/** Generates the ids of namespaces, teams and join tokens. */
public final class RandomIds {
    private static final int LENGTH = 12;
    private static final int RADIX = 36;

    private RandomIds() {}

    /** Returns a random ID of 12 lowercase letters and digits, which gives 62 bits of randomness. */
    public static String next(SecureRandom random) {
        return random.ints(LENGTH, 0, RADIX)
                .mapToObj(digit -> Integer.toString(digit, RADIX))
                .collect(Collectors.joining());
    }
}
