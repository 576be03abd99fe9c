package io.rollcall.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.Optional;

/**
 * How a client reaches a server: directly, or through the tunnel of an HTTP proxy (RFC 9110 §9.3.6). The Java client
 * and the command line use this class for all their connections, so that gRPC calls and credential renewals choose a
 * proxy by the same rules.
 */
public record Route(HostPort server, Optional<HostPort> proxy) {
    /**
     * The destination port that {@link #sourceAddress} uses to look up a route. Any port would give the same result, so
     * this is the discard port (RFC 863).
     */
    private static final int ANY_PORT = 9;

    /**
     * Returns the route that the JVM's {@link ProxySelector} prefers for HTTPS. A SOCKS proxy is ignored, because gRPC
     * does not support it.
     */
    public static Route to(HostPort server) {
        Optional<HostPort> proxy = Optional.ofNullable(ProxySelector.getDefault())
                .flatMap(selector -> selector.select(URI.create("https://" + server)).stream()
                        .findFirst())
                .filter(choice -> choice.type() == Proxy.Type.HTTP)
                .map(choice -> (InetSocketAddress) choice.address())
                .map(address -> new HostPort(address.getHostString(), address.getPort()));
        return new Route(server, proxy);
    }

    /**
     * Returns the address that this machine resolves and connects to, which is the proxy's if there is one. The proxy
     * then resolves the server's name.
     */
    public HostPort firstHop() {
        return proxy.orElse(server);
    }

    /** Returns the proxy in the form that the JDK's HTTP clients accept. */
    public Proxy toProxy() {
        return proxy.map(it -> new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(it.host(), it.port())))
                .orElse(Proxy.NO_PROXY);
    }

    /** Returns the user and password that the JVM's {@link Authenticator} has for the proxy. */
    public Optional<PasswordAuthentication> proxyCredentials() {
        return proxy.map(it -> Authenticator.requestPasswordAuthentication(
                it.host(), null, it.port(), "https", "", "basic", null, Authenticator.RequestorType.PROXY));
    }

    /**
     * Returns " through the proxy HOST:PORT", to append to the server's address in a message. Returns an empty string
     * for a direct connection.
     */
    public String via() {
        return proxy.map(it -> " through the proxy " + it).orElse("");
    }

    /** Returns the address from which this machine would connect to the destination, or empty if it is unreachable. */
    public static Optional<InetAddress> sourceAddress(InetAddress destination) {
        // Connecting a UDP socket selects a network interface, but sends no packet.
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(destination, ANY_PORT));
            return Optional.of(socket.getLocalAddress());
        } catch (IOException | UncheckedIOException unreachable) {
            return Optional.empty();
        }
    }
}
