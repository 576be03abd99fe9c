package io.rollcall.server.cluster.membership;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.util.concurrent.Uninterruptibles;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the other running gateways could reach this gateway at the peer address that it advertises. They could
 * not if one of them advertises the same address, or if the address is a loopback address and one of them runs on
 * another machine.
 *
 * <p>The methods may block, and throw {@link IllegalArgumentException} to refuse the address.
 */
public record AddressConflicts(Membership membership, LocalNetwork network, Ticker ticker) {
    /** A running gateway republishes its membership record in etcd at least once within this time. */
    private static final Duration REPUBLISH_TIMEOUT = MemberPublisher.PUBLISH_INTERVAL.multipliedBy(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private record Conflict(Member other, String problem) {
        IllegalArgumentException refusal() {
            return new IllegalArgumentException("advertise-host: " + problem
                    + "; set host, advertise-host or advertise-ports so that other gateways reach this gateway");
        }
    }

    /**
     * Checks the peer address that this gateway would advertise if it restarted with the changed configuration. A
     * conflict is thus reported when the configuration is reloaded, instead of preventing the next start (I3).
     */
    public void checkReload(GatewayConfig changed) {
        List<Conflict> conflicts = find(changed, AdvertisedHost.of(changed, network));
        if (!conflicts.isEmpty()) {
            throw conflicts.getFirst().refusal();
        }
    }

    /**
     * Checks the peer address of a starting gateway against the membership records in etcd. A conflicting record may
     * belong to a crashed gateway that this one replaces, because a record remains until its etcd lease expires. This
     * method therefore waits up to ten seconds, and refuses the address only if the other gateway proves that it is
     * running by republishing its record.
     */
    public void checkStart(GatewayConfig config, AdvertisedHost host) {
        long start = ticker.read();
        List<Conflict> initial = find(config, host);
        while (!initial.isEmpty() && ticker.read() - start < REPUBLISH_TIMEOUT.toNanos()) {
            Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
            List<Conflict> remaining = find(config, host);
            if (remaining.isEmpty()) {
                return;
            }
            for (Conflict conflict : remaining) {
                if (!initial.contains(conflict)) {
                    throw conflict.refusal();
                }
            }
        }
    }

    private List<Conflict> find(GatewayConfig config, AdvertisedHost host) {
        int port = host.ports().peer().orElse(config.get(Setting.PEER_PORT));
        return membership.all().stream()
                .filter(other -> !other.id().equals(membership.self()) && !other.isLeaving())
                .filter(other -> !membership.isReplaced(other))
                .flatMap(other -> problem(host.name(), port, other).map(found -> new Conflict(other, found)).stream())
                .toList();
    }

    /**
     * Describes why this gateway's peer address conflicts with the gateway {@code other}, or returns empty if it does
     * not.
     *
     * @param port this gateway's advertised peer port, or 0 if the gateway picks a free port
     */
    private Optional<String> problem(String host, int port, Member other) {
        HostPort theirs = other.peers();
        if (theirs.host().equalsIgnoreCase(host) && theirs.port() == port) {
            return Optional.of("the running gateway " + other.id() + " already advertises " + theirs);
        }
        if (Host.isLoopback(host) && isRemote(theirs.host())) {
            return Optional.of("the gateway at " + theirs + " runs on another machine, and cannot connect to the"
                    + " loopback address " + host);
        }
        return Optional.empty();
    }

    private boolean isRemote(String host) {
        List<InetAddress> addresses = network.resolve(host);
        return !addresses.isEmpty() && addresses.stream().allMatch(network::isRemote);
    }
}
