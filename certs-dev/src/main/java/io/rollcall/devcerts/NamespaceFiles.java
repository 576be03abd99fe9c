package io.rollcall.devcerts;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.PemText;
import io.rollcall.issuer.TokenSigner;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes the trust files of a namespace, and the credentials of its nodes, operator and reader, and those that must be refused. */
record NamespaceFiles(
        OutputDirectory output, NamespaceName name, CertificateAuthority issuer, TokenSigner tokens, Clock clock) {
    /** The name of the operator identity for which dev-certs issues credentials in every namespace. */
    static final String OPERATOR = "admin";

    /** The name of the reader identity for which dev-certs issues credentials in every namespace. */
    static final String READER = "monitor";

    /** The node that the credentials which must be refused belong to. */
    private static final int REFUSED_NODE = 0;

    private static final Pattern NODE_DIRECTORY = Pattern.compile("node-(0|[1-9][0-9]{0,9})");

    /** Returns the default certificate spec for a node. */
    CertificateSpec nodeSpec(int id) {
        return CertificateSpec.client("O=" + name + ",CN=node-" + id, name.node(id))
                .asPeer(name.value(), id);
    }

    /** Returns the default certificate spec for an operator. */
    CertificateSpec operatorSpec(String operator) {
        return CertificateSpec.client("O=" + name + ",CN=operator-" + operator, name.operator(operator));
    }

    /** Returns the default certificate spec for a reader. */
    CertificateSpec readerSpec(String reader) {
        return CertificateSpec.client("O=" + name + ",CN=reader-" + reader, name.reader(reader));
    }

    /**
     * Writes this namespace's trust bundle, CRL and JWKS, and the valid credentials. Files that are already up to
     * date are left unchanged.
     *
     * @param gatewayCa the PEM certificate with which clients verify the gateway
     */
    void renew(NavigableSet<Integer> nodes, String gatewayCa) {
        output.writePublic(name + "/ca.pem", PemText.of(issuer.authority()));
        output.writePublic(name + "/jwks.json", new JWKSet(tokens.publicKey()).toString(true) + "\n");
        new CrlFile(output, name + "/crl.pem", issuer).renew();
        renew("operator-" + OPERATOR, operatorSpec(OPERATOR), name.operator(OPERATOR), gatewayCa, Expired.NOTHING);
        renew("reader-" + READER, readerSpec(READER), name.reader(READER), gatewayCa, Expired.NOTHING);
        for (int id : nodes) {
            renew("node-" + id, nodeSpec(id), name.node(id), gatewayCa, Expired.NOTHING);
        }
    }

    /** Writes the credentials directories that a gateway must refuse, with which users test their error handling. */
    void renewRefused(String gatewayCa) {
        CertificateSpec refused = nodeSpec(REFUSED_NODE);
        String id = name.node(REFUSED_NODE);
        renew("expired-certificate", refused.validity(daysAgo(2), daysAgo(1)), id, gatewayCa, Expired.CERTIFICATE);
        renew("revoked-certificate", refused.serialNumber(CrlFile.REVOKED_SERIAL), id, gatewayCa, Expired.NOTHING);
        renew("expired-token", refused, id, gatewayCa, Expired.TOKEN);
    }

    /** The part of a credentials directory that is expired on purpose. */
    private enum Expired {
        NOTHING,
        CERTIFICATE,
        TOKEN
    }

    /** Returns the IDs of the nodes in namespace {@code name} that have a credentials directory in {@code output}. */
    static NavigableSet<Integer> nodes(OutputDirectory output, NamespaceName name) {
        NavigableSet<Integer> ids = new TreeSet<>();
        for (String directory : output.directories(name.value())) {
            var matcher = NODE_DIRECTORY.matcher(directory);
            if (matcher.matches() && Long.parseLong(matcher.group(1)) <= Integer.MAX_VALUE) {
                ids.add(Integer.valueOf(matcher.group(1)));
            }
        }
        return ids;
    }

    private void renew(String identity, CertificateSpec spec, String spiffeId, String gatewayCa, Expired expired) {
        String directory = name + "/" + identity + "/";
        Credential credential =
                new CredentialFiles(output, directory).renew(spec, issuer, keepsExpiry(expired == Expired.CERTIFICATE));
        KeyStoreFile.renew(output, directory + "keystore.p12", credential);
        output.writePublic(directory + "ca.pem", gatewayCa);
        output.writePublic(directory + "bundle.pem", PemText.of(issuer.authority()));
        String file = directory + "token.jwt";
        X509Certificate certificate = credential.certificate();
        if (!isReusable(output.read(file), certificate, keepsExpiry(expired == Expired.TOKEN))) {
            Instant start = expired == Expired.TOKEN ? daysAgo(2) : clock.instant();
            Instant end = switch (expired) {
                case NOTHING ->
                    Collections.min(List.of(
                            start.plus(CertificateAuthority.LIFETIME),
                            certificate.getNotAfter().toInstant()));
                case CERTIFICATE -> start.plus(CertificateAuthority.LIFETIME);
                case TOKEN -> daysAgo(1);
            };
            // Write the token without a trailing newline. If a client copied the newline into the authorization header,
            // the call would fail, and Python's grpcio would print the whole token in its error message.
            output.writePrivate(
                    file, tokens.sign(name.issuer(), spiffeId, DevDirectory.AUDIENCE, certificate, start, end));
        }
    }

    private Predicate<Instant> keepsExpiry(boolean mustBeExpired) {
        return mustBeExpired
                ? clock.instant()::isAfter
                : expiry -> CredentialFiles.isValidBeyondRenewalMargin(expiry, clock);
    }

    private Instant daysAgo(int days) {
        return clock.instant().minus(Duration.ofDays(days));
    }

    /** Returns whether the token has a suitable expiry, and is bound to this certificate. */
    private boolean isReusable(@Nullable String token, X509Certificate certificate, Predicate<Instant> keepsExpiry) {
        if (token == null) {
            return false;
        }
        try {
            SignedJWT jwt = SignedJWT.parse(token.strip());
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            Date expiresAt = claims.getExpirationTime();
            return jwt.verify(new ECDSAVerifier(tokens.publicKey()))
                    && expiresAt != null
                    && keepsExpiry.test(expiresAt.toInstant())
                    && TokenSigner.confirmation(certificate).equals(claims.getClaim("cnf"));
        } catch (ParseException | JOSEException _) {
            return false; // The file does not contain a token from this issuer.
        }
    }
}
