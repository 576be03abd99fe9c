package io.rollcall.cli;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.HostPort;
import io.rollcall.net.Network;
import io.rollcall.net.Route;
import java.io.IOException;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects a proxy from the environment, as the Python client does. The rules are those of gRPC's C core, extended by
 * curl's {@code HTTPS_PROXY}, {@code NO_PROXY} and {@code no_proxy=*}.
 */
final class ProxyVariables extends ProxySelector {
    private static final Pattern URL =
            Pattern.compile("http://((?<user>[^:@/]*):?(?<password>[^@/]*)@)?(?<address>[^@/]+)/?");
    private static final int DEFAULT_PORT = 443;

    private final HostPort proxy;
    private final List<String> exclusions;

    private ProxyVariables(HostPort proxy, String exclusions) {
        this.proxy = proxy;
        this.exclusions = List.of(exclusions.strip().toLowerCase(Locale.ROOT).split("[,\\s]+"));
    }

    /**
     * Makes the whole JVM use the proxy that the environment names, if any.
     *
     * @throws IllegalArgumentException if the proxy's URL is invalid
     */
    static void install(Map<String, String> environment) {
        String text = first(environment, "grpc_proxy", "https_proxy", "HTTPS_PROXY", "http_proxy");
        if (text.isEmpty()) {
            return;
        }
        Matcher url = URL.matcher(text);
        if (!url.matches()) { // The message omits the URL, which may contain a password.
            throw new IllegalArgumentException("expected: http://[USER:PASSWORD@]HOST:PORT");
        }
        setDefault(new ProxyVariables(
                HostPort.parse(url.group("address"), DEFAULT_PORT),
                first(environment, "no_grpc_proxy", "no_proxy", "NO_PROXY")));
        if (url.group("user") != null) {
            authenticate(new PasswordAuthentication(
                    decode(url.group("user")), decode(url.group("password")).toCharArray()));
        }
    }

    private static String first(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(environment::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
    }

    /** A plus sign stands for a space only in a form, and a percent sign that starts no escape stands for itself. */
    private static String decode(String text) {
        return URLDecoder.decode(
                text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static void authenticate(PasswordAuthentication credentials) {
        // By default, the JDK sends no password to open a tunnel.
        System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected @Nullable PasswordAuthentication getPasswordAuthentication() {
                return getRequestorType() == RequestorType.PROXY ? credentials : null;
            }
        });
    }

    @Override
    public List<Proxy> select(URI uri) {
        if (!"https".equalsIgnoreCase(uri.getScheme())) {
            return List.of(Proxy.NO_PROXY);
        }
        HostPort server = HostPort.parse(uri.getRawAuthority(), DEFAULT_PORT);
        boolean isExcluded = exclusions.equals(List.of("*"))
                || exclusions.stream().anyMatch(entry -> excludes(entry, server.host()));
        return List.of(isExcluded ? Proxy.NO_PROXY : new Route(server, Optional.of(proxy)).toProxy());
    }

    private static boolean excludes(String entry, String host) {
        try {
            return entry.contains("/")
                    ? Network.parse(entry).contains(Network.parse(host).baseAddress())
                    : !entry.isEmpty() && host.toLowerCase(Locale.ROOT).endsWith(entry);
        } catch (BadAddressException notAnIpAddress) {
            return false;
        }
    }

    @Override
    public void connectFailed(URI uri, SocketAddress address, IOException failure) {
        // There is no other proxy to select, and the command reports the failure.
    }
}
