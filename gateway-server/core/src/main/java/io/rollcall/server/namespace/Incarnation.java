package io.rollcall.server.namespace;

import java.math.BigInteger;

/**
 * One registration session of a node, from a register call until it ends by expiry, removal or replacement.
 *
 * @param number chosen by the client, never 0; or by the gateway if the client chose none. Its 64 bits are those of the
 *     wire's {@code fixed64}: print it by {@link #unsigned}
 * @param implicit whether the client chose none: then it lasts as long as the node stays registered
 */
public record Incarnation(long number, boolean implicit) {

    public Incarnation {
        if (number == 0) {
            throw new IllegalArgumentException("expected a number other than 0");
        }
    }

    /** Returns an incarnation's number as clients print it: 0 to 2^64 - 1. */
    public static Number unsigned(long number) {
        return number >= 0 ? (Number) number : new BigInteger(Long.toUnsignedString(number));
    }

    /** Returns whether a request with this {@code number}, or 0 for none, is from this session. */
    public boolean isNamedBy(long number) {
        return number == 0 ? implicit : !implicit && number == this.number;
    }
}
