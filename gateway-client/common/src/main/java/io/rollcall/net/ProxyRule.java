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
 * The HTTP proxy from environment variables such as {@code https_proxy}, and the hosts that bypass it. The syntax is
 * that of gRPC's C core. As in curl, {@code no_proxy=*} also makes all hosts bypass the proxy.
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
     * Reads the proxy and its exclusions from the environment, or returns empty if no proxy is set. The proxy comes
     * from the first variable in {@code proxyVariables} that is set, and the exclusions come from the first in
     * {@code exclusionVariables}.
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

    /**
     * Decodes the user name or the password in a URL. {@link URLDecoder} is meant for forms: it turns a plus sign into
     * a space, and refuses a percent sign that starts no escape. This method escapes those two signs first, so that
     * they stay unchanged.
     */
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
