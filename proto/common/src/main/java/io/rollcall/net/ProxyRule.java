package io.rollcall.net;

import java.net.PasswordAuthentication;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The HTTP proxy that environment variables name, and the hosts that bypass it. The syntax is that of gRPC's C core,
 * extended by curl's {@code no_proxy=*}.
 *
 * @param exclusions lowercase suffixes of host names, and CIDR ranges
 */
public record ProxyRule(HostPort proxy, Optional<PasswordAuthentication> credentials, List<String> exclusions) {
    private static final Pattern URL =
            Pattern.compile("http://((?<user>[^:@/]*):?(?<password>[^@/]*)@)?(?<address>[^@/]+)/?");
    private static final int DEFAULT_PORT = 443;

    public ProxyRule {
        exclusions = List.copyOf(exclusions);
    }

    /**
     * Reads the first variable of each list that is set. Returns empty if the environment names no proxy.
     *
     * @throws IllegalArgumentException if the proxy's URL is invalid; the message omits any password
     */
    public static Optional<ProxyRule> read(
            Map<String, String> environment, List<String> proxyVariables, List<String> exclusionVariables) {
        String text = first(environment, proxyVariables);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw new IllegalArgumentException("expected: http://[USER:PASSWORD@]HOST:PORT");
        }
        String exclusions = first(environment, exclusionVariables);
        return Optional.of(new ProxyRule(
                HostPort.parse(url.group("address"), DEFAULT_PORT),
                Optional.ofNullable(url.group("user"))
                        .map(user -> new PasswordAuthentication(
                                decode(user), decode(url.group("password")).toCharArray())),
                List.of(exclusions.strip().toLowerCase(Locale.ROOT).split("[,\\s]+"))));
    }

    private static String first(Map<String, String> environment, List<String> names) {
        return names.stream()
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

    public Route route(HostPort server) {
        boolean isExcluded = exclusions.equals(List.of("*"))
                || exclusions.stream().anyMatch(entry -> excludes(entry, server.host()));
        return new Route(server, isExcluded ? Optional.empty() : Optional.of(proxy));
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
}
