package io.rollcall.server.base.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The source of a namespace's token signing keys.
 *
 * @param address the {@code file:} or {@code https:} URI of a JWK set (RFC 7517 §5)
 * @param authorities a PEM file with the CA certificates used to verify the HTTPS server, or empty to use the JVM's
 *     trust store
 * @param rsaAlgorithm the algorithm for RSA keys without an {@code alg} parameter; one of {@link #RSA_ALGORITHMS}
 */
public record KeySetConfig(URI address, Optional<Path> authorities, String rsaAlgorithm) {
    /** The algorithm that most issuers use when their RSA keys do not specify one. */
    public static final String DEFAULT_RSA_ALGORITHM = "RS256";

    /** The RSA signature algorithms of RFC 7518 §3.3 and §3.5. */
    public static final List<String> RSA_ALGORITHMS = List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512");

    private static final String HTTPS = "https";

    public KeySetConfig {
        if (!RSA_ALGORITHMS.contains(rsaAlgorithm)) {
            throw new IllegalArgumentException(
                    "unsupported RSA algorithm '" + rsaAlgorithm + "' (expected one of " + RSA_ALGORITHMS + ")");
        }
        if (authorities.isPresent() && !HTTPS.equals(address.getScheme())) {
            throw new IllegalArgumentException("a CA file is allowed only if the key set has an https URL");
        }
    }

    /** Returns whether the key set is fetched over HTTPS rather than read from a file. */
    public boolean isFetched() {
        return HTTPS.equals(address.getScheme());
    }
}
