package io.rollcall.client;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/**
 * The address of a gateway: {@code gateway.example:8090}, {@code 10.0.0.1:8090} or {@code [::1]:8090}.
 *
 * @param address the configured address, whose host must be in the gateway's certificate
 * @param endpoint the address to connect to. This is either {@code address} or one of the IP addresses of its host.
 */
record Target(HostPort address, HostPort endpoint) {

    private static final int DEFAULT_PORT = 8090;

    Target(HostPort address) {
        this(address, address);
    }

    static Target parse(String text) {
        try {
            return new Target(HostPort.parse(text, DEFAULT_PORT));
        } catch (BadAddressException e) {
            throw new IllegalArgumentException("target: " + e.getMessage(), e);
        }
    }

    String host() {
        return endpoint.host();
    }

    int port() {
        return endpoint.port();
    }

    /** Returns whether this target stands for one of the IP addresses of a configured host name. */
    boolean isResolved() {
        return !endpoint.equals(address);
    }

    /** Looks up the host, and returns one target for each of its IP addresses. Blocks without a deadline. */
    List<Target> resolve() {
        try {
            return Stream.of(InetAddress.getAllByName(host()))
                    .map(ip -> new Target(address, new HostPort(ip.getHostAddress(), port())))
                    .distinct()
                    .toList();
        } catch (UnknownHostException | BadAddressException e) {
            return List.of(); // gRPC resolves the name too, and the call reports any failure.
        }
    }

    boolean isLoopback() {
        try {
            return InetAddress.getByName(host()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("target host: '" + host() + "' cannot be resolved", e);
        }
    }

    @Override
    public String toString() {
        return isResolved() ? address + " (" + endpoint.host() + ")" : address.toString();
    }
}
