package io.rollcall.client.internal.connection;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Uses rendezvous hashing to compute the order in which a node tries the gateway addresses. This spreads nodes evenly
 * across the addresses without a coordinator. If one address fails, the nodes that used it are spread across all
 * remaining addresses. The Python client computes the same order.
 */
public final class TargetOrder {
    private TargetOrder() {}

    /** Sorts the targets for the node with the given SPIFFE ID. The node's most preferred target comes first. */
    public static List<Target> order(List<Target> targets, String spiffeId) {
        Comparator<Target> byHash =
                Comparator.comparing(target -> hash(spiffeId + " " + target), Arrays::compareUnsigned);
        return targets.stream().sorted(byHash.reversed()).toList();
    }

    private static byte[] hash(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
