package io.rollcall.client.internal.credentials;

import io.rollcall.client.CredentialsException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The SPIFFE ID in a certificate: {@code spiffe://<trust-domain>/ns/<namespace>/node/<id>}, {@code
 * …/operator/<name>} or {@code …/reader/<name>}.
 *
 * @param nodeId the node id, or empty for an operator or a reader
 * @param isEphemeral whether the certificate's subject shows that an ephemeral join token enrolled the node
 */
public record SpiffeId(String uri, String namespace, OptionalInt nodeId, boolean isEphemeral) {

    private static final Pattern PATTERN = Pattern.compile(
            "spiffe://[A-Za-z0-9._-]+/ns/([a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?)/(node/(0|[1-9][0-9]{0,9})|(?:operator|reader)/[A-Za-z0-9._-]+)");
    /** The GeneralName tag for a URI (RFC 5280 §4.2.1.6). */
    private static final int URI_NAME = 6;

    private static SpiffeId parse(String uri, boolean isEphemeral, Path file) {
        Matcher matcher = PATTERN.matcher(uri);
        if (!matcher.matches()) {
            throw new CredentialsException(
                    file + " has an invalid SPIFFE ID '" + uri
                            + "' (expected: spiffe://<trust-domain>/ns/<namespace>/node/<id>, …/operator/<name> or …/reader/<name>)");
        }
        String id = matcher.group(3);
        if (id != null && Long.parseLong(id) > Integer.MAX_VALUE) {
            throw new CredentialsException(file + " has an invalid node id " + id + " (expected: 0 to 2147483647)");
        }
        OptionalInt nodeId = id == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(id));
        return new SpiffeId(uri, matcher.group(1), nodeId, isEphemeral);
    }

    /** Returns whether both identities have the same trust domain and namespace. */
    public boolean sharesNamespaceWith(SpiffeId other) {
        return prefix().equals(other.prefix());
    }

    /** Returns the URI of an identity in the same namespace, such as {@code reader/prometheus}. */
    public String uriOf(String identity) {
        if (!PATTERN.matcher(prefix() + identity).matches()) {
            throw new IllegalArgumentException(
                    "invalid identity '" + identity + "' (expected: node/ID, operator/NAME or reader/NAME)");
        }
        return prefix() + identity;
    }

    private String prefix() {
        return uri.replaceFirst("[^/]+/[^/]+$", "");
    }

    /** @param file the file that the certificate was read from, for error messages */
    public static SpiffeId of(X509Certificate certificate, Path file) {
        Collection<List<?>> names;
        try {
            names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        } catch (CertificateParsingException e) {
            throw new CredentialsException(file + ": the subject alternative names cannot be read", e);
        }
        List<String> uris = names.stream()
                .filter(name -> Integer.valueOf(URI_NAME).equals(name.get(0)))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
        if (uris.size() != 1) {
            throw new CredentialsException(
                    file + " has " + uris.size() + " URI SANs (expected: exactly one, a SPIFFE ID)");
        }
        boolean isEphemeral = certificate.getSubjectX500Principal().getName().contains(",OU=ephemeral-node,");
        return parse(uris.getFirst(), isEphemeral, file);
    }
}
