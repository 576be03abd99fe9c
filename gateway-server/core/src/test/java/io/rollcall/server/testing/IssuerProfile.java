package io.rollcall.server.testing;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.TokenSpec;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Imitates the key set and tokens of a real token issuer, such as Keycloak or SPIRE. The gateway must accept each
 * issuer's tokens in a namespace that has the matching settings.
 *
 * @param namespace the name of the namespace that uses this issuer
 * @param settings the token requirements of that namespace
 * @param formats one function for each token format that this issuer produces. Each function converts a standard test
 *     token (certificate-bound, with all JWT claims set) to one of these formats.
 */
public record IssuerProfile(
        String namespace,
        Settings settings,
        KeySets.PublishedKeySet published,
        List<UnaryOperator<TokenSpec>> formats) {

    /**
     * The namespace's token requirements. {@code BOUND} requires tokens to be bound to the client certificate.
     * {@code WITH_ISSUER} and {@code WITHOUT_ISSUER} also accept unbound tokens, and differ in whether the namespace
     * has an {@code issuer} setting.
     */
    public enum Settings {
        BOUND,
        WITH_ISSUER,
        WITHOUT_ISSUER
    }

    /** Returns one profile for each real-world token issuer that the tests imitate. */
    public static List<IssuerProfile> all() {
        return List.of(
                of("keycloak", Settings.BOUND, KeySets.keycloak(), IssuerProfile::keycloak),
                of("entra", Settings.WITH_ISSUER, KeySets.entra(), IssuerProfile::entra),
                of("dex", Settings.WITH_ISSUER, KeySets.dex(), IssuerProfile::dex),
                of(
                        "auth0",
                        Settings.BOUND,
                        KeySets.auth0(),
                        IssuerProfile::auth0,
                        token -> auth0(token).header("typ", "application/at+jwt")),
                of("okta", Settings.BOUND, KeySets.okta(), IssuerProfile::okta),
                of(
                        "spire",
                        Settings.WITHOUT_ISSUER,
                        KeySets.spireBundle(),
                        IssuerProfile::spire,
                        token -> spire(token)
                                .withoutHeader("kid")
                                .withoutHeader("typ")
                                .without("iat")),
                of(
                        "discovery",
                        Settings.WITH_ISSUER,
                        KeySets.spireDiscovery(),
                        token -> token.unbound().without("jti")),
                of("unusual", Settings.WITHOUT_ISSUER, KeySets.withUnsupportedKeys(), IssuerProfile::spire));
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static IssuerProfile of(
            String namespace,
            Settings settings,
            KeySets.PublishedKeySet published,
            UnaryOperator<TokenSpec>... formats) {
        return new IssuerProfile(namespace, settings, published, List.of(formats));
    }

    /** Returns tokens for the given node: one for each combination of token format and signing key. */
    public Stream<String> tokens(DevNamespace devNamespace, int node) {
        TokenSpec fullSpec = devNamespace
                .tokens()
                .specFor(devNamespace.node(node).credential().certificate());
        return published.signing().stream()
                .flatMap(key -> formats.stream().map(format -> {
                    TokenSpec signed = key.sign(fullSpec);
                    return devNamespace.tokens().token(format.apply(signed));
                }));
    }

    /** Adapts a configuration written by {@code DevCerts} so that the namespace accepts this issuer's tokens. */
    public String configure(String yaml, DevNamespace devNamespace) {
        String published = yaml.replace("jwks: " + namespace + "/jwks.json", "jwks: " + namespace + "/published.json");
        return settings == Settings.BOUND
                ? published
                : withoutBinding(published, devNamespace, settings == Settings.WITH_ISSUER);
    }

    /**
     * Adapts a configuration written by {@code DevCerts} so that the namespace does not require tokens to be bound to
     * the client certificate.
     *
     * @param hasIssuer whether to keep the namespace's {@code issuer} setting
     */
    public static String withoutBinding(String yaml, DevNamespace devNamespace, boolean hasIssuer) {
        String sectionStart = "  " + devNamespace.name().value() + ":\n";
        String changed = yaml.replace(sectionStart, sectionStart + "    require-token-binding: false\n");
        return hasIssuer
                ? changed
                : changed.replace("    issuer: " + devNamespace.name().issuer() + "\n", "");
    }

    private static TokenSpec keycloak(TokenSpec token) {
        return token.claim("jti", "trrtcc:" + UUID.randomUUID())
                .claim("typ", "Bearer")
                .claim("azp", "node")
                .claim("aud", List.of(DevCerts.AUDIENCE, "account"))
                .claim("realm_access", Map.of("roles", List.of("offline_access")))
                .claim("scope", "profile email");
    }

    private static TokenSpec entra(TokenSpec token) {
        return token.unbound()
                .without("jti")
                .header("x5t", "e-1")
                .claim("nbf", 1_700_000_000)
                .claim("uti", "x1")
                .claim("tid", UUID.randomUUID().toString())
                .claim("ver", "2.0");
    }

    private static TokenSpec dex(TokenSpec token) {
        return token.unbound().without("jti").withoutHeader("typ").claim("at_hash", "x1");
    }

    private static TokenSpec auth0(TokenSpec token) {
        return token.header("typ", "at+jwt")
                .claim("aud", List.of("https://issuer.example/userinfo", DevCerts.AUDIENCE))
                .claim("gty", "client-credentials")
                .claim("client_id", "node");
    }

    private static TokenSpec okta(TokenSpec token) {
        return token.withoutHeader("typ").claim("ver", 1).claim("cid", "node").claim("scp", List.of("join"));
    }

    private static TokenSpec spire(TokenSpec token) {
        return token.unbound().without("iss").without("jti").claim("aud", List.of(DevCerts.AUDIENCE));
    }

    @Override
    public String toString() {
        return namespace;
    }
}
