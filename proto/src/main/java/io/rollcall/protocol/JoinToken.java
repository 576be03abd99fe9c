package io.rollcall.protocol;

import io.rollcall.net.HostPort;
import io.rollcall.text.InputText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Everything that a node needs to enroll, in one string that needs no quoting in a shell:
 *
 * <pre>
 *   rollcall1.ADDRESSES.NAMESPACE.PIN.ID.SECRET
 * </pre>
 *
 * ADDRESSES is the comma-separated list of {@code addresses}, in base64url. PIN identifies the gateway's CA. The join
 * token for Kubernetes pods ends after PIN, because pods present their service account's token instead of a secret.
 *
 * @param addresses the enrollment ports of the gateways; never empty
 * @param pin the {@link KeyFingerprint} of the gateway's CA. A client sends the secret only to a server whose
 *     certificate this CA has issued (E3).
 */
public record JoinToken(List<HostPort> addresses, String namespace, String pin, Optional<Secret> secret) {
    /** The default value of the {@code enroll-port} setting. */
    public static final int DEFAULT_PORT = 8091;

    private static final String PREFIX = "rollcall1.";
    private static final Pattern FORMAT = Pattern.compile(Pattern.quote(PREFIX)
            + "(?<addresses>[\\w-]{1,4096})\\.(?<namespace>[a-z0-9-]{1,63})\\.(?<pin>[\\w-]{43})"
            + "(\\.(?<id>[a-z0-9]{12})\\.(?<secret>[\\w-]{43}))?");

    /**
     * @param id 12 lowercase letters and digits that name the token in lists and in the audit log
     * @param value 256 random bits in base64url, which {@code toString} omits
     */
    public record Secret(String id, String value) {
        @Override
        public String toString() {
            return "Secret[" + id + "]";
        }
    }

    public JoinToken {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("a join token needs at least one address");
        }
        addresses = List.copyOf(addresses);
    }

    /**
     * Parses a join token, ignoring white space and quotation marks around it.
     *
     * @throws IllegalArgumentException if the text is not a join token; the message never quotes the text
     */
    public static JoinToken parse(String text) {
        String token = InputText.unquote(text);
        if (!token.startsWith(PREFIX)) {
            throw new IllegalArgumentException("this is not a join token (expected: the output of 'rollcall join-token"
                    + " create', which starts with '" + PREFIX + "')");
        }
        Matcher parts = FORMAT.matcher(token);
        if (!parts.matches()) {
            throw damaged();
        }
        return new JoinToken(
                addresses(parts.group("addresses")),
                parts.group("namespace"),
                parts.group("pin"),
                Optional.ofNullable(parts.group("id")).map(id -> new Secret(id, parts.group("secret"))));
    }

    private static List<HostPort> addresses(String encoded) {
        try {
            String list = new String(Base64.getUrlDecoder().decode(encoded), StandardCharsets.UTF_8);
            return Arrays.stream(list.split(",", -1))
                    .map(address -> HostPort.parse(address, DEFAULT_PORT))
                    .toList();
        } catch (IllegalArgumentException _) {
            throw damaged(); // The cause would quote bytes that may not be printable.
        }
    }

    private static IllegalArgumentException damaged() {
        return new IllegalArgumentException("the join token is incomplete or damaged; copy it again, as one line");
    }

    /** Returns the text that {@link #parse} reads, including the secret. */
    public String format() {
        String list = addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
        String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(list.getBytes(StandardCharsets.UTF_8));
        return PREFIX
                + String.join(".", encoded, namespace, pin)
                + secret.map(present -> "." + present.id() + "." + present.value())
                        .orElse("");
    }
}
