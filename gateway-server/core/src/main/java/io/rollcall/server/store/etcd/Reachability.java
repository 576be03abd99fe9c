package io.rollcall.server.store.etcd;

import java.util.Set;

/**
 * What a gateway reports of its links to the others, each named by the {@code host:port} of its port for peers.
 *
 * @param unreachable those that have not answered it for a while, or refuse it
 * @param withdrawn those whose certificate is on its revocation list
 */
public record Reachability(Set<String> unreachable, Set<String> withdrawn) {
    /** It reaches all. */
    public static final Reachability FULL = new Reachability(Set.of(), Set.of());

    public Reachability {
        unreachable = Set.copyOf(unreachable);
        withdrawn = Set.copyOf(withdrawn);
    }

    boolean isBroken(String address) {
        return unreachable.contains(address) || withdrawn.contains(address);
    }
}
