package io.rollcall.server.cluster.peer;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.AdvertisedHost;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.PeerFailureDetector;
import io.rollcall.server.cluster.membership.Reachability;
import io.rollcall.server.cluster.ownership.SlotClaimer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the code that connects to other gateways (peers) what etcd records about them, such as the peer port of a
 * namespace's owner. It also publishes in etcd which peers this gateway cannot reach. Thread-safe; no method blocks.
 *
 * @param host the host at which other gateways reach this gateway
 */
public record PeerDirectory(
        AdvertisedHost host,
        Membership membership,
        SlotClaimer slots,
        MemberPublisher publisher,
        PeerFailureDetector failureDetector,
        Alarms alarms)
        implements PeerLinks.Peers {
    private static final Logger log = LoggerFactory.getLogger(PeerDirectory.class);

    /** Returns whether another gateway owns at least one namespace. */
    public boolean hasOwningPeer() {
        return slots.owners().stream().anyMatch(owner -> peer(owner).isPresent());
    }

    /** Returns whether another gateway is running, and is neither shutting down nor has stepped down. */
    boolean hasServingPeer() {
        return membership.candidates(Duration.ZERO).stream().anyMatch(id -> peer(id).isPresent());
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
        failureDetector.onDisconnect(peer.gateway(), peer.address());
    }

    /** Publishes this gateway's peer port and the SPIFFE ID in its peer certificate. */
    void advertisePeerPort(int port, String peerId) {
        log.info("listening on peer port {}, which is advertised as {}", port, host.peerAddress(port));
        publisher.advertisePeerPort(host.peerAddress(port), peerId);
    }

    /** Publishes the addresses of the peers that do not respond, and of the peers whose certificate is revoked. */
    void reportUnreachable(Set<String> unreachable, Set<String> revoked) {
        publisher.reportReachability(new Reachability(unreachable, revoked));
        alarms.raiseIf(
                slots.hasSteppedDown(),
                AlarmType.STEPPED_DOWN,
                "this gateway has stepped down because it cannot communicate with other gateways",
                "this gateway has given up all its namespaces, and its readiness probe fails",
                PeerNetwork.REMEDY);
    }

    private Optional<PeerAddress> peer(String id) {
        return membership.findPeer(id).map(member -> new PeerAddress(member.peers(), member.peerId(), id));
    }
}
