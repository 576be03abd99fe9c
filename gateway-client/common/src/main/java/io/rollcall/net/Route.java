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
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    private static final int MAX_TUNNEL_RESPONSE_BYTES = 32 << 10;
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.\\d (\\d{3})\\b");

    /** Thrown when the proxy responds, but does not open the tunnel. */
    public static final class TunnelException extends IOException {
        private final int status;

        private TunnelException(int status) {
            super((status == 407 ? "the proxy requires a valid user and password" : "the proxy opened no tunnel")
                    + " (HTTP status " + status + ")");
            this.status = status;
        }

        /** Returns the proxy's HTTP status, which is 5xx if the proxy cannot reach the server. */
        public int status() {
            return status;
        }
    }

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

    /**
     * Returns a socket that leads to the server, through the proxy's tunnel if there is a proxy. Interrupting a thread
     * that is blocked on the socket closes the socket.
     *
     * @param timeout the limit for connecting and for opening the tunnel. It does not limit the DNS lookup.
     * @throws TunnelException if the proxy refuses the tunnel
     * @throws IOException for the reasons of {@link #connectToFirstHop}
     */
    public Socket connect(Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Socket socket = connectToFirstHop(timeout);
        try {
            if (proxy.isPresent()) {
                openTunnel(socket, deadline);
            }
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Tries each IP address of the {@link #firstHop} in turn, and returns the first connection. Each attempt gets an
     * equal share of the remaining time, so that an address that drops packets cannot use up the timeout.
     *
     * @throws UnknownHostException if the name cannot be resolved
     * @throws SocketException if the first address refuses the connection or has no route, and the others fail too
     * @throws SocketTimeoutException if the first address does not respond, and the others fail too
     */
    public Socket connectToFirstHop(Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        // Try the addresses without a route last (RFC 6724 §6, rule 1), so that their errors hide no other cause.
        Deque<InetAddress> addresses = new ArrayDeque<>();
        List<InetAddress> unroutable = new ArrayList<>();
        for (InetAddress address : InetAddress.getAllByName(firstHop().host())) {
            (sourceAddress(address).isPresent() ? addresses : unroutable).add(address);
        }
        addresses.addAll(unroutable);
        IOException first = null;
        while (true) {
            int share = Math.max(1, millisUntil(deadline) / addresses.size());
            Socket socket = SocketChannel.open().socket();
            try {
                socket.setTcpNoDelay(true);
                socket.connect(
                        new InetSocketAddress(addresses.remove(), firstHop().port()), share);
                return socket;
            } catch (IOException e) {
                socket.close();
                first = first == null ? e : first;
                if (addresses.isEmpty()) {
                    throw first;
                }
            }
        }
    }

    private void openTunnel(Socket socket, long deadline) throws IOException {
        String authorization = proxyCredentials()
                .map(it -> (it.getUserName() + ":" + new String(it.getPassword())).getBytes(StandardCharsets.UTF_8))
                .map(it -> "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(it) + "\r\n")
                .orElse("");
        String request = "CONNECT " + server + " HTTP/1.1\r\nHost: " + server + "\r\n" + authorization + "\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        // Read single bytes, because everything after the empty line belongs to the tunnel.
        StringBuilder head = new StringBuilder();
        for (int count = 0; head.indexOf("\n\n", head.length() - 2) < 0; count++) {
            if (System.nanoTime() - deadline > 0) {
                throw new SocketTimeoutException("the proxy did not open the tunnel in time");
            }
            socket.setSoTimeout(millisUntil(deadline));
            int next = socket.getInputStream().read();
            if (next < 0 || count == MAX_TUNNEL_RESPONSE_BYTES) {
                throw new IOException("the proxy did not respond with HTTP");
            } else if (next != '\r') {
                head.append((char) next);
            }
        }
        socket.setSoTimeout(0);
        Matcher line = STATUS_LINE.matcher(head);
        if (!line.lookingAt()) {
            throw new IOException("the proxy did not respond with HTTP");
        }
        int status = Integer.parseInt(line.group(1));
        if (status / 100 != 2) {
            throw new TunnelException(status);
        }
    }

    /** Returns at least 1, because a socket takes 0 for no timeout. */
    private static int millisUntil(long deadline) {
        return Math.clamp((deadline - System.nanoTime()) / 1_000_000, 1, Integer.MAX_VALUE);
    }

    /** Returns the proxy in the form that a {@link ProxySelector} returns. */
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
