package io.rollcall.client.internal.connection;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.HostPort;
import io.rollcall.net.Route;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The address of a gateway: {@code gateway.example:8090}, {@code 10.0.0.1:8090} or {@code [::1]:8090}.
 *
 * @param address the configured address, whose host must be in the gateway's certificate
 * @param endpoint the address to connect to. This is either {@code address} or one of the IP addresses of its host.
 */
public record Target(HostPort address, HostPort endpoint) {

    private static final int DEFAULT_PORT = 8090;

    public Target(HostPort address) {
        this(address, address);
    }

    public static Target parse(String text) {
        try {
            return new Target(HostPort.parse(text, DEFAULT_PORT));
        } catch (BadAddressException e) {
            throw new IllegalArgumentException("target: " + e.getMessage(), e);
        }
    }

    public String host() {
        return endpoint.host();
    }

    int port() {
        return endpoint.port();
    }

    /** Returns whether this target stands for one of the IP addresses of a configured host name. */
    boolean isResolved() {
        return !endpoint.equals(address);
    }

    /**
     * Returns how to reach this target: directly or through a proxy. A target that {@link #resolve} has returned is
     * always reached directly, because that method returns no targets for a host that needs a proxy.
     */
    public Route route() {
        return isResolved() ? new Route(endpoint, Optional.empty()) : Route.to(address);
    }

    /**
     * Looks up the host, and returns one target for each of its IP addresses. Returns an empty list if the host is
     * reached through a proxy, which does the lookup itself. Blocks without a deadline.
     */
    public List<Target> resolve() {
        try {
            return route().proxy().isPresent()
                    ? List.of()
                    : lookUp(endpoint).stream()
                            .map(ip -> new Target(address, new HostPort(ip.getHostAddress(), port())))
                            .distinct()
                            .toList();
        } catch (BadAddressException _) {
            return List.of(); // gRPC resolves the name too, and the call reports any failure.
        }
    }

    /** Returns the host's IP addresses, or an empty list if it cannot be resolved. Blocks without a deadline. */
    public static List<InetAddress> lookUp(HostPort address) {
        try {
            return List.of(InetAddress.getAllByName(address.host()));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }

    public void requireLoopback() {
        try {
            if (!Stream.of(InetAddress.getAllByName(host())).allMatch(InetAddress::isLoopbackAddress)) {
                throw new IllegalStateException(
                        "cannot connect to " + this + " without TLS: only loopback addresses are allowed");
            }
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("target host: '" + host() + "' cannot be resolved", e);
        }
    }

    /**
     * Returns whether a TCP connection to any IP address of the host succeeds. Each address gets the whole timeout,
     * except that the addresses of a proxy share it.
     */
    boolean acceptsConnections(int timeoutMillis) {
        List<Target> resolved = resolve();
        return (resolved.isEmpty() ? List.of(this) : resolved)
                .stream().anyMatch(target -> accepts(target.route(), timeoutMillis));
    }

    private static boolean accepts(Route route, int timeoutMillis) {
        try {
            route.connect(Duration.ofMillis(timeoutMillis)).close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public String toString() {
        return isResolved() ? address + " (" + endpoint.host() + ")" : address.toString();
    }
}
