package io.rollcall.server.base.identity;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigInteger;

/**
 * Identifies one session of a node, from its registration until it expires, is removed or is replaced.
 *
 * @param number a non-zero number chosen by the client, or by the gateway if the client sent none. The protocol defines
 *     it as an unsigned 64-bit value ({@code fixed64}), so use {@link #unsigned} to print it
 * @param implicit true if the client sent no incarnation number, as legacy clients do, and the gateway chose one. While
 *     the node stays registered, its later requests without a number count as part of this session.
 */
public record Incarnation(long number, boolean implicit) {

    public Incarnation {
        checkArgument(number != 0, "an incarnation number must not be 0");
    }

    /** Returns an incarnation number as an unsigned value (0 to 2^64 - 1), which is how clients print it. */
    public static Number unsigned(long number) {
        return number >= 0 ? (Number) number : new BigInteger(Long.toUnsignedString(number));
    }

    /**
     * Returns whether a request that carries the given incarnation number belongs to this session. Pass 0 if the
     * request carries no number.
     */
    public boolean matches(long number) {
        return number == 0 ? implicit : !implicit && number == this.number;
    }
}
