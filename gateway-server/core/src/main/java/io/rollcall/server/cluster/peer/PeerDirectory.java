package io.rollcall.server.cluster.peer;

import java.util.Set;

/** What the connections between gateways need from the membership, and report to it. No method blocks. */
public interface PeerDirectory extends PeerLinks.Membership {
    /** Returns whether another gateway owns at least one namespace and has a peer port. */
    boolean hasOwningPeer();

    /** Returns whether a gateway with this SPIFFE ID is a member of the gateway cluster. */
    boolean isRunning(String peerId);

    /**
     * Publishes this gateway's peer port and the SPIFFE ID in its peer certificate.
     *
     * @throws IllegalArgumentException if other gateways could not connect to this gateway's host
     */
    void advertisePeerPort(int port, String peerId);

    /** Publishes the addresses of the peers that do not respond, and of the peers whose certificate is revoked. */
    void reportUnreachable(Set<String> unreachable, Set<String> revoked);
}
