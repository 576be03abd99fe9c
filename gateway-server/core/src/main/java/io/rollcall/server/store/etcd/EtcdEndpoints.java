package io.rollcall.server.store.etcd;

import io.grpc.Status;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.transport.HostLookups;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of the configured etcd endpoints, and whether each of them responds. The gateway uses the etcd cluster
 * from which it received its first response. An address that belongs to any other etcd cluster is called a "stray".
 * Thread-safe; only {@link #resolve} blocks.
 */
final class EtcdEndpoints {
    private final List<HostPort> configured;
    private final Resolver resolver;
    private volatile List<MemberAddress> addresses = List.of();
    /** The id of the etcd cluster in use, or 0 before the first response. */
    private long clusterId;

    private final Set<MemberAddress> responsive = new HashSet<>();
    /**
     * The addresses that timed out when the gateway last checked all etcd addresses. A failover avoids them, because
     * trying one would cost another timeout.
     */
    private final Set<MemberAddress> hung = new HashSet<>();
    /** Maps each address that serves the wrong etcd cluster (a "stray") to the ID of that cluster. */
    private final Map<MemberAddress, Long> strays = new HashMap<>();

    interface Resolver {
        Resolver DNS = endpoint -> HostLookups.resolve(endpoint.host()).stream()
                .map(found -> new InetSocketAddress(found, endpoint.port()))
                .toList();

        List<InetSocketAddress> resolve(HostPort endpoint) throws UnknownHostException;
    }

    EtcdEndpoints(List<HostPort> configured, Resolver resolver) {
        this.configured = configured;
        this.resolver = resolver;
    }

    /**
     * Resolves the host names of all configured endpoints. If a name cannot be resolved, its previous addresses are
     * kept.
     */
    void resolve() {
        List<MemberAddress> found = configured.stream()
                .flatMap(endpoint -> lookUp(endpoint).stream())
                .toList();
        synchronized (this) {
            // Keep the addresses in their previous order. A failover moves to the next address in this list, and DNS
            // servers rotate their records, so adopting the DNS order could make failovers skip an address.
            addresses = Stream.concat(addresses.stream().filter(found::contains), found.stream())
                    .distinct()
                    .toList();
            responsive.retainAll(found);
            hung.retainAll(found);
            strays.keySet().retainAll(found);
        }
    }

    private List<MemberAddress> lookUp(HostPort endpoint) {
        try {
            return resolver.resolve(endpoint).stream()
                    .map(socket -> new MemberAddress(endpoint, socket))
                    .toList();
        } catch (UnknownHostException _) {
            // HostLookups has logged the failure.
            List<MemberAddress> previous = addresses.stream()
                    .filter(address -> address.endpoint().equals(endpoint))
                    .toList();
            return previous.isEmpty() ? List.of(MemberAddress.unresolved(endpoint)) : previous;
        }
    }

    /** Returns the addresses, or an empty list before the first call of {@link #resolve}. */
    List<MemberAddress> all() {
        return addresses;
    }

    /**
     * Returns the etcd address to try after {@code previous}, in round-robin order. Prefers addresses that have
     * responded, and avoids those that hang. Returns an address of the wrong etcd cluster only if there is no other.
     */
    synchronized MemberAddress next(@Nullable MemberAddress previous) {
        List<MemberAddress> order = new ArrayList<>(addresses);
        Collections.rotate(order, -(order.indexOf(previous) + 1));
        order.sort(Comparator.comparing((MemberAddress address) -> strays.containsKey(address))
                .thenComparing(address -> address.socket().isUnresolved())
                .thenComparing(hung::contains)
                .thenComparing(address -> !responsive.contains(address)));
        return order.getFirst();
    }

    /**
     * Records a response from an address. Returns false if the response came from the wrong etcd cluster.
     *
     * @param id the cluster id in the response, or 0 if there is none, as in some responses of etcd's gRPC proxy
     */
    synchronized boolean responded(MemberAddress address, long id) {
        if (clusterId == 0) {
            clusterId = id;
        }
        if (id != 0 && id != clusterId) {
            responsive.remove(address);
            strays.put(address, id);
            return false;
        }
        strays.remove(address);
        hung.remove(address);
        responsive.add(address);
        return true;
    }

    /** Records that a call to the address has failed. */
    synchronized void failed(MemberAddress address) {
        responsive.remove(address);
    }

    /**
     * Records that an address did not respond when the gateway checked all etcd addresses. If the address led to the
     * wrong etcd cluster before, this method forgets that. The gateway's alarm about the wrong cluster therefore ends
     * when someone shuts that cluster down.
     */
    synchronized void foundDown(MemberAddress address, EtcdException failure) {
        if (failure.hasCode(Status.Code.DEADLINE_EXCEEDED)) {
            hung.add(address);
        } else {
            hung.remove(address);
        }
        responsive.remove(address);
        strays.remove(address);
    }

    /** Describes the addresses that serve the wrong etcd cluster, or returns an empty string if there are none. */
    synchronized String describeStrays() {
        return strays.isEmpty()
                ? ""
                : "this gateway uses etcd cluster " + Long.toHexString(clusterId) + ", but "
                        + EndpointSurvey.describe(strays);
    }
}
