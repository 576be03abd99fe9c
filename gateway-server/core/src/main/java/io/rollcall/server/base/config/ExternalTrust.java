package io.rollcall.server.base.config;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.StringNode;

/**
 * The CAs, CRLs, signing keys and token rules of a namespace that has its own CA and token issuer.
 *
 * <p>The values come from the namespace's section in the configuration file, and are stored under their YAML keys.
 * {@code files} has the keys that name a file, such as {@code trust-bundle}, and {@code options} has the others, such
 * as {@code issuer}. The key {@code jwks} is in {@code files} if its value is a path, and in {@code options} if its
 * value is a URL.
 */
public record ExternalTrust(NamespaceName name, Map<String, String> options, Map<String, InputFile> files) {
    public static final String JWKS = "jwks";

    public static final String BUNDLE = "trust-bundle";
    public static final String CRL = "crl";
    public static final String JWKS_CA = "jwks-ca";
    static final String RSA_ALGORITHM = "jwks-rsa-algorithm";
    static final String ISSUER = "issuer";
    static final String BINDING = "require-token-binding";
    public static final String CLAIMS = "token-claims";
    public static final String AUDIENCE = "audience";
    public static final String MAX_LIFETIME = "max-token-lifetime";
    public static final String FORCE = "force-replace";

    /**
     * The keys of {@link #options} that are written to the store, which are all keys except {@link #FORCE}. They are
     * part of the stored format, so they must not change.
     */
    public static final Set<String> OPTION_KEYS =
            Set.of(JWKS, RSA_ALGORITHM, ISSUER, BINDING, CLAIMS, AUDIENCE, MAX_LIFETIME);

    /** All keys that {@link #files} can have. The keys are part of the stored format, so they must not change. */
    public static final Set<String> FILE_KEYS = Set.of(BUNDLE, CRL, JWKS, JWKS_CA);

    public static final List<String> RSA_ALGORITHMS = List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512");
    public static final String DEFAULT_RSA_ALGORITHM = "RS256";

    /** Returns the PEM file with the CAs that may issue the namespace's client certificates. */
    public InputFile trustBundle() {
        return Objects.requireNonNull(files.get(BUNDLE));
    }

    /**
     * Returns the PEM or DER file with the revocation lists of the CAs in the trust bundle (RFC 5280 §5), or empty if
     * there is no such file.
     */
    public Optional<InputFile> crl() {
        return Optional.ofNullable(files.get(CRL));
    }

    public Optional<URI> jwksUrl() {
        return Optional.ofNullable(options.get(JWKS)).map(URI::create);
    }

    /** Returns the file with the signing keys. Call this method only if {@link #jwksUrl} is empty. */
    public InputFile jwks() {
        return Objects.requireNonNull(files.get(JWKS));
    }

    /**
     * Returns the file with the CAs that verify the HTTPS server at {@link #jwksUrl}, or empty if the JVM's trust store
     * is used instead.
     */
    public Optional<InputFile> jwksCa() {
        return Optional.ofNullable(files.get(JWKS_CA));
    }

    /** Returns the signature algorithm to assume for an RSA key in the JWKS that has no {@code alg} parameter. */
    public String rsaAlgorithm() {
        return options.getOrDefault(RSA_ALGORITHM, DEFAULT_RSA_ALGORITHM);
    }

    /**
     * Returns the value that a token's {@code iss} claim must have, or empty if any issuer is accepted. A namespace may
     * omit the issuer only if it sets {@code require-token-binding} to false.
     */
    public Optional<String> issuer() {
        return Optional.ofNullable(options.get(ISSUER));
    }

    /** Returns the claims that every token must have, by name. The map is empty unless the namespace lists some. */
    public Map<String, String> tokenClaims() {
        return options.containsKey(CLAIMS) ? ListedClaims.fromStored(options.get(CLAIMS)) : Map.of();
    }

    /** Returns the namespace's own audience, or empty if it uses the gateway's. */
    public Optional<String> audience() {
        return Optional.ofNullable(options.get(AUDIENCE));
    }

    /** Returns the namespace's own limit, or empty if it uses the gateway's. */
    public Optional<Duration> maxTokenLifetime() {
        return Optional.ofNullable(options.get(MAX_LIFETIME))
                .map(StringNode::valueOf)
                .map(NamespaceKey.MAX_TOKEN_LIFETIME::parse);
    }

    /**
     * Finds the security checks that an update of the namespace would turn off, for example by omitting
     * {@code issuer}, and returns an error message for each. This object is the updated definition.
     *
     * @param active the definition that the namespace uses now
     */
    public List<String> omittedChecks(ExternalTrust active) {
        List<String> omitted = new ArrayList<>();
        if (issuer().isEmpty() && active.issuer().isPresent()) {
            omitted.add("the definition omits issuer, so tokens of any issuer would be accepted; add that key");
        }
        if (jwksCa().isEmpty() && active.jwksCa().isPresent() && jwksUrl().equals(active.jwksUrl())) {
            omitted.add("the definition omits jwks-ca, so every public CA would be trusted for jwks; add that key");
        }
        Map<String, String> claims = tokenClaims();
        if (!claims.isEmpty() && active.tokenClaims().isEmpty()) {
            omitted.add("the definition adds token-claims, so a token would no longer have to name its node or reader");
        }
        active.tokenClaims().forEach((claim, value) -> {
            if (!value.equals(claims.get(claim))) {
                omitted.add("the definition changes or omits the entry " + claim
                        + " of token-claims, so other tokens would be accepted");
            }
        });
        return omitted;
    }

    /** Returns whether a token must be bound to its connection's client certificate (RFC 8705 §3.1). */
    public boolean requireTokenBinding() {
        return !"false".equals(options.get(BINDING));
    }
}
