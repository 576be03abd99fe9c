package io.rollcall.server.cluster.membership;

import io.rollcall.net.HostPort;
import io.rollcall.server.store.etcd.Etcd;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a peer's process has exited, and revokes the peer's etcd lease so that failover starts immediately. A
 * peer is presumed dead if its peer port refuses connections. A peer that is only hung or unreachable keeps its
 * namespaces until its lease expires. Thread-safe.
 *
 * @param owners returns the ids of the gateways that own namespaces. Only these gateways are probed.
 * @param background an executor whose tasks may block on the network
 */
public record PeerFailureDetector(
        Etcd etcd, Membership membership, Supplier<Set<String>> owners, LocalNetwork network, Executor background) {
    private static final Logger log = LoggerFactory.getLogger(PeerFailureDetector.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
    private static final long SECOND_PROBE_DELAY_MILLIS = 200;

    /**
     * Probes a gateway's peer port after a connection to it was lost. Does not block.
     *
     * <p>Call this method only if the gateway had responded on that connection. An address that has never worked may
     * have been advertised wrongly, so a refused connection there does not show that the gateway has exited.
     */
    public void onDisconnect(String gateway, HostPort address) {
        background.execute(() -> revokeIfDead(gateway, address));
        // Probe the peer's port a second time after a short delay. An exiting process may close its connections before
        // it closes its listening socket, so the first probe may still connect.
        CompletableFuture.delayedExecutor(SECOND_PROBE_DELAY_MILLIS, TimeUnit.MILLISECONDS, background)
                .execute(() -> revokeIfDead(gateway, address));
    }

    void revokeIfDead(String gateway, HostPort address) {
        Optional<Long> lease = membership.leaseOf(gateway, address);
        if (lease.isPresent() && owners.get().contains(gateway) && refusesConnections(address)) {
            log.info("the gateway at {} refuses connections and is presumed dead; revoking its etcd lease", address);
            try {
                etcd.revoke(lease.get());
            } catch (IOException e) {
                log.debug("failed to revoke the peer's etcd lease; waiting for the lease to expire", e);
            }
        }
    }

    /**
     * Returns whether the peer's port refuses connections. A host name may have several addresses, and a running
     * gateway need not listen on all of them, so every address is tried.
     */
    private boolean refusesConnections(HostPort peer) {
        boolean isRefused = false;
        for (InetAddress address : network.resolve(peer.host())) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, peer.port()), CONNECT_TIMEOUT_MILLIS);
                return false;
            } catch (ConnectException refused) {
                isRefused = true;
            } catch (SocketTimeoutException | NoRouteToHostException _) {
                return false; // The gateway may be listening at this address.
            } catch (IOException e) {
                log.debug("the gateway at {} cannot be reached: {}", peer, e.getMessage());
            }
        }
        return isRefused;
    }
}
