package io.rollcall.server.cluster.membership;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.server.base.config.AdvertisedPorts;
import io.rollcall.server.base.config.EtcdEndpoint;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The host and ports at which other machines connect to this gateway. The host is the first of these that applies:
 *
 * <ol>
 * <li>The setting {@code advertise-host}.
 * <li>The setting {@code host}, unless it is a wildcard address such as 0.0.0.0.
 * <li>The machine's host name, if it is qualified with a domain. Other machines often cannot resolve a bare name, such
 *     as the name of a container.
 * <li>The local IP address from which the machine reaches etcd, because all gateways are connected to etcd's network. A
 *     loopback address, as when etcd runs on this machine, is skipped.
 * <li>The IP address to which the machine's host name resolves, unless that is a loopback address.
 * <li>The machine's bare host name.
 * </ol>
 *
 * <p>Avoid a name whose IP address changes when the gateway restarts. The other gateways could not reach this one until
 * their DNS caches expire.
 */
public record AdvertisedHost(String name, AdvertisedPorts ports) {
    /**
     * Chooses the host. May block on DNS lookups.
     *
     * @throws IllegalArgumentException if other gateways could not connect to the host
     */
    public static AdvertisedHost of(GatewayConfig config, LocalNetwork network) {
        String name = chooseName(config, network);
        try {
            Host.advertisable(name);
        } catch (BadAddressException e) {
            throw new IllegalArgumentException(
                    "host: other gateways cannot connect to " + e.getMessage()
                            + "; set advertise-host to the name or address at which they reach this gateway",
                    e);
        }
        return new AdvertisedHost(name, config.get(Setting.ADVERTISE_PORTS));
    }

    /**
     * Chooses the host like {@link #of}, but does not check that other gateways could connect to it. A standalone
     * gateway does not need that check. May block on DNS lookups.
     */
    public static String chooseName(GatewayConfig config, LocalNetwork network) {
        String listening = config.get(Setting.HOST);
        return config.get(Setting.ADVERTISE_HOST)
                .or(() -> isWildcard(listening, network) ? detect(config, network) : Optional.empty())
                .orElse(listening);
    }

    private static boolean isWildcard(String host, LocalNetwork network) {
        return network.resolve(host).stream().anyMatch(InetAddress::isAnyLocalAddress);
    }

    private static Optional<String> detect(GatewayConfig config, LocalNetwork network) {
        Optional<InetAddress> machine = network.localHost();
        Optional<String> name = machine.map(InetAddress::getHostName);
        return name.filter(found -> found.contains(".") && !Host.isLoopback(found))
                .or(() -> addressTowardsEtcd(config.get(Setting.ETCD_ENDPOINTS), network))
                .or(() -> machine.filter(AdvertisedHost::isExternal).map(Host::of))
                .or(() -> name);
    }

    private static Optional<String> addressTowardsEtcd(List<EtcdEndpoint> endpoints, LocalNetwork network) {
        return endpoints.stream()
                .flatMap(endpoint -> network.resolve(endpoint.address().host()).stream())
                .flatMap(member -> network.sourceAddress(member).stream())
                .filter(AdvertisedHost::isExternal)
                .map(Host::of)
                .findFirst();
    }

    private static boolean isExternal(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !address.isAnyLocalAddress();
    }

    /** Returns the {@code host:port} to which nodes connect, given the port on which the gateway listens for them. */
    public String nodeAddress(int boundPort) {
        return HostPort.text(name, ports.node().orElse(boundPort));
    }

    /** Returns the address to which other gateways connect, given the port on which the gateway listens for them. */
    public HostPort peerAddress(int boundPort) {
        return new HostPort(name, ports.peer().orElse(boundPort));
    }

    /** Returns the URL of a console that is not behind a proxy or NAT. */
    public String consoleUrl(int boundPort) {
        return "https://" + HostPort.text(name, boundPort);
    }
}
