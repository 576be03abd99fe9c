package io.rollcall.server.cluster;

import io.rollcall.server.cluster.membership.AdvertisedHost;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.PeerFailureDetector;
import io.rollcall.server.cluster.membership.Reachability;
import io.rollcall.server.cluster.ownership.Slots;
import io.rollcall.server.cluster.peer.PeerAddress;
import io.rollcall.server.cluster.peer.PeerDirectory;
import io.rollcall.server.cluster.peer.PeerNetwork;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarms;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Connects the peer links with the membership and the slots in etcd. Looks up the peer port of a namespace's owner, and
 * publishes what the links observe. Thread-safe.
 *
 * @param host the host on which this gateway listens
 */
record EtcdPeerDirectory(
        String host,
        Membership membership,
        Slots slots,
        MemberPublisher publisher,
        PeerFailureDetector failureDetector,
        Alarms alarms)
        implements PeerDirectory {
    @Override
    public boolean hasOwningPeer() {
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

    @Override
    public boolean isRunning(String peerId) {
        return membership.isRunning(peerId);
    }

    @Override
    public void advertisePeerPort(int port, String peerId) {
        publisher.advertisePeerPort(AdvertisedHost.of(host).peerAddress(port), peerId);
    }

    @Override
    public void reportUnreachable(Set<String> unreachable, Set<String> revoked) {
        publisher.reportReachability(new Reachability(unreachable, revoked));
        alarms.raiseIf(
                slots.hasSteppedDown(),
                AlarmType.STEPPED_DOWN,
                "this gateway has stepped down because it cannot communicate with other gateways",
                "this gateway has given up all its namespaces, and its readiness probe fails",
                PeerNetwork.REMEDY);
    }

    private Optional<PeerAddress> peer(String id) {
        return membership
                .findPeer(id)
                .map(member -> new PeerAddress(
                        Objects.requireNonNull(member.peers()), Objects.requireNonNull(member.peerId())));
    }
}
