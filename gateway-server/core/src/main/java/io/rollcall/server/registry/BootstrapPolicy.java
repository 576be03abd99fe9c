package io.rollcall.server.registry;

import java.util.Arrays;
import java.util.Locale;

/** Specifies whether a namespace is bootstrapped again after its cluster is gone (B4). */
public enum BootstrapPolicy {
    /** Only an operator's reset ends a confirmed epoch. For clusters that keep their state on disk. */
    ONCE,
    /**
     * A confirmed epoch ends when no member is running anymore and a new node is waiting to join. This policy is for
     * clusters that keep their state in memory.
     */
    WHEN_EMPTY;

    private final String wireName = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** @throws IllegalArgumentException if no policy has this name */
    public static BootstrapPolicy fromWireName(String wireName) {
        return Arrays.stream(values())
                .filter(policy -> policy.wireName.equals(wireName))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown bootstrap policy: " + wireName));
    }

    /** Returns the policy's name as it appears in the configuration and in the protocol, such as {@code when-empty}. */
    public String wireName() {
        return wireName;
    }
}
