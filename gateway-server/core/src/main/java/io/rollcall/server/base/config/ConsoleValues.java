package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parses the values of the console's settings. Each method throws an {@link IllegalArgumentException} if the value is
 * invalid.
 */
final class ConsoleValues {
    private static final int HTTPS_PORT = 443;
    private static final int MAX_PORT = 65_535;
    private static final Pattern SCOPE_SEPARATOR = Pattern.compile("[\\s,]+");

    /** The syntax of a scope (RFC 6749 §3.3). */
    private static final Pattern SCOPE = Pattern.compile("[!#-\\[\\]-~]+");

    private ConsoleValues() {}

    /** Parses the console's external URL, and returns it in the form of an {@code Origin} header (RFC 6454 §6.2). */
    static URI origin(String text) {
        String expected = "expected https://HOST or https://HOST:PORT; the console cannot be served under a path";
        try {
            URI url = new URI(text.toLowerCase(Locale.ROOT));
            URI origin = new URI("https", null, url.getHost(), url.getPort(), null, null, null);
            boolean isOrigin = url.equals(origin) || url.equals(origin.resolve("/"));
            checkArgument(isOrigin && url.getPort() != 0 && url.getPort() <= MAX_PORT, expected);
            return url.getPort() == HTTPS_PORT ? new URI("https://" + url.getHost()) : origin;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(expected, e);
        }
    }

    static List<String> scopes(String text) {
        List<String> scopes = SCOPE_SEPARATOR
                .splitAsStream(text)
                .filter(scope -> !scope.isEmpty())
                .toList();
        checkArgument(
                scopes.stream().allMatch(SCOPE.asMatchPredicate()),
                "expected scopes that are separated by commas, such as profile, groups");
        return scopes;
    }

    static String sha256(String text) {
        checkArgument(text.matches("\\p{XDigit}{64}"), "expected: a SHA-256 hash of 64 hexadecimal digits");
        return text.toLowerCase(Locale.ROOT);
    }
}
