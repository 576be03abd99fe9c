package io.rollcall.cli.supervisor;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.net.Host;
import io.rollcall.net.LocalMachine;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Chooses the IP address that a supervised server advertises if {@code --address} gives only a port. */
public final class LocalAddress {
    private LocalAddress() {}

    /**
     * Returns the IP address to advertise, waiting without a time limit until one is available. A member keeps its
     * previous address if this machine still has it, so that a restart needs neither the gateway nor DNS (S1). That
     * includes a loopback address, because servers such as etcd identify a member by its address. In all other cases,
     * the result is {@link GatewayClient#localAddress}.
     *
     * @param volume the member's volume, or null if the node is a service, which is a program without a volume. A
     *     service does not wait for a response from the gateway. It needs only a network route to the gateway, so it
     *     starts even if the gateway is down.
     * @throws GatewayException if the gateway refuses the node
     */
    public static String await(
            GatewayClient client,
            @Nullable Volume volume,
            Duration retryDelay,
            ServiceManager manager,
            Consumer<String> log)
            throws IOException, InterruptedException {
        String previous = volume != null && volume.state().phase() != VolumeState.Phase.NEW
                ? volume.state().host()
                : "";
        String waiting = previous.isEmpty()
                ? "waiting for the gateway, because --address has no host: "
                : "waiting for this machine to have the saved address " + previous + ", or for a host in --address: ";
        while (!isLocal(previous)) {
            try {
                if (volume != null) {
                    // The node's address is derived from the route to the gateway. That route can still change while
                    // the network starts, for example when a VPN connects, so first wait until the gateway responds.
                    client.stats();
                }
                if (isLocal(previous)) {
                    break; // The network came up during the call.
                }
                String host = client.localAddress();
                if (previous.isEmpty() || canReplace(previous, host)) {
                    log.accept("using the address " + host + (previous.isEmpty() ? "" : " instead of " + previous));
                    return host;
                }
                log.accept(waiting + "the route to the gateway has only the address " + host);
            } catch (GatewayException e) {
                if (!e.isTransient()) {
                    throw e;
                }
                log.accept(waiting + e.getMessage());
            }
            manager.reportStarted();
            Thread.sleep(retryDelay);
        }
        log.accept("using the saved address " + previous);
        return previous;
    }

    /**
     * A gateway on this machine responds even while the network is down, or has only one of IPv4 and IPv6 so far. A
     * member must not take such a temporary address, which its peers may be unable to reach.
     */
    private static boolean canReplace(String previous, String host) {
        boolean changesIpVersion = Host.isIpAddress(previous) && previous.contains(":") != host.contains(":");
        return !Host.isLoopback(host) && !changesIpVersion;
    }

    private static boolean isLocal(String host) throws IOException {
        return Host.isLoopback(host) || (Host.isIpAddress(host) && LocalMachine.has(InetAddress.getByName(host)));
    }
}
