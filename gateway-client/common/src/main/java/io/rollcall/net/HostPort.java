package io.rollcall.net;

import java.net.InetSocketAddress;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host and a port, such as {@code gateway.example:8090}, {@code 10.0.0.7:8090} or {@code [fd00::7]:8090}. Brackets
 * separate an IPv6 address from its port (RFC 3986 §3.2.2).
 *
 * @param host the host, which is normalized with {@link Host#canonical}
 * @param port the port, from 1 to 65535
 */
public record HostPort(String host, int port) {
    private static final int MAX_PORT = 65535;
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
    private static final Pattern PATTERN = Pattern.compile("(?<host>\\[[^]]*]|[^:\\[\\]]*)(:(?<port>[0-9]{1,5}))?");

    /** @throws BadAddressException if host or port is invalid */
    public HostPort {
        host = Host.canonical(host);
        if (port < 1 || port > MAX_PORT) {
            throw new BadAddressException(text(host, port), "a port from 1 to " + MAX_PORT);
        }
    }

    /**
     * Parses a host with or without a port.
     *
     * @param defaultPort the port to use if the text has none
     * @throws BadAddressException if the text is invalid
     */
    public static HostPort parse(String text, int defaultPort) {
        Matcher parts = PATTERN.matcher(text);
        if (!parts.matches()) {
            boolean lacksBrackets = text.indexOf('[') < 0 && text.indexOf(':') != text.lastIndexOf(':');
            throw new BadAddressException(text, lacksBrackets ? "an IPv6 address in brackets" : "host:port");
        }
        String port = parts.group("port");
        return new HostPort(parts.group("host"), port == null ? defaultPort : Integer.parseInt(port));
    }

    /** Parses a decimal port number from 1 to 65535. Returns empty if the text is not a valid port. */
    public static OptionalInt parsePort(String text) {
        int port = PORT.matcher(text).matches() ? Integer.parseInt(text) : 0;
        return port >= 1 && port <= MAX_PORT ? OptionalInt.of(port) : OptionalInt.empty();
    }

    /**
     * Formats a host and port for display without validating them. A host that contains colons is enclosed in brackets.
     */
    public static String text(String host, int port) {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    /** Formats a socket address without a DNS lookup. Returns an empty string if the address is unresolved. */
    public static String text(InetSocketAddress address) {
        return address.getAddress() == null ? "" : text(Host.of(address.getAddress()), address.getPort());
    }

    @Override
    public String toString() {
        return text(host, port);
    }
}
