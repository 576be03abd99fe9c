package io.rollcall.server.cluster.membership;

import java.util.Set;

/**
 * A gateway's report of which other gateways (its peers) it cannot communicate with. Each peer is identified by the
 * {@code host:port} of its peer port.
 *
 * @param unreachable the peers that have not responded for some time, or that reject requests from this gateway
 * @param revoked the peers whose certificates are on this gateway's revocation list
 */
public record Reachability(Set<String> unreachable, Set<String> revoked) {
    /** The report of a gateway that can reach all of its peers. */
    public static final Reachability FULL = new Reachability(Set.of(), Set.of());

    public Reachability {
        unreachable = Set.copyOf(unreachable);
        revoked = Set.copyOf(revoked);
    }

    boolean isBroken(String address) {
        return unreachable.contains(address) || revoked.contains(address);
    }
}
