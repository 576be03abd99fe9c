package io.rollcall.server.cluster;

import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.PeerFailureDetector;
import io.rollcall.server.cluster.ownership.Slots;
import io.rollcall.server.cluster.peer.PeerAddress;
import io.rollcall.server.cluster.peer.PeerLinks;
import io.rollcall.server.namespace.NamespaceName;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Looks up the peer ports of the other gateways, in particular that of a namespace's owner. Thread-safe. */
final class PeerDirectory implements PeerLinks.Membership {
    private final Membership membership;
    private final Slots slots;
    private final PeerFailureDetector failureDetector;

    PeerDirectory(Membership membership, Slots slots, PeerFailureDetector failureDetector) {
        this.membership = membership;
        this.slots = slots;
        this.failureDetector = failureDetector;
    }

    /**
     * Returns whether there is another gateway to which requests can be forwarded. That gateway must own at least one
     * namespace and have a peer port.
     */
    boolean hasOwningPeer() {
        return slots.owners().stream().anyMatch(owner -> peer(owner).isPresent());
    }

    @Override
    public Optional<PeerAddress> ownerOf(NamespaceName namespace) {
        return peer(slots.owner(namespace));
    }

    @Override
    public Set<PeerAddress> others() {
        return membership.all().stream()
                .flatMap(member -> peer(member.id()).stream())
                .collect(Collectors.toSet());
    }

    @Override
    public void onDisconnect(PeerAddress peer) {
        failureDetector.onDisconnect(peer.address());
    }

    private Optional<PeerAddress> peer(String id) {
        return membership
                .findPeer(id)
                .map(member -> new PeerAddress(
                        Objects.requireNonNull(member.peers()), Objects.requireNonNull(member.peerId())));
    }
}
