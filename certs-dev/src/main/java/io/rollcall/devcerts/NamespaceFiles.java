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
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes the trust files of a namespace, and the credentials of its nodes, operator and reader. */
record NamespaceFiles(
        OutputDirectory output, NamespaceName name, CertificateAuthority issuer, TokenSigner tokens, Clock clock) {
    /** The name of the operator identity for which dev-certs issues credentials in every namespace. */
    static final String OPERATOR = "admin";

    /** The name of the reader identity for which dev-certs issues credentials in every namespace. */
    static final String READER = "monitor";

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
     * Writes this namespace's trust bundle and JWKS. Also writes credentials for the operator, the reader and the given
     * nodes. Files that are already up to date are left unchanged.
     */
    void renew(NavigableSet<Integer> nodes) {
        output.writePublic(name + "/ca.pem", PemText.of(issuer.authority()));
        output.writePublic(name + "/jwks.json", new JWKSet(tokens.publicKey()).toString(true) + "\n");
        renew(name + "/operator-" + OPERATOR, operatorSpec(OPERATOR), name.operator(OPERATOR));
        renew(name + "/reader-" + READER, readerSpec(READER), name.reader(READER));
        for (int id : nodes) {
            renew(name + "/node-" + id, nodeSpec(id), name.node(id));
        }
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

    private void renew(String directory, CertificateSpec spec, String spiffeId) {
        Credential credential = new CredentialFiles(output, directory + "/").renew(spec, issuer, clock);
        output.writePublic(directory + "/bundle.pem", PemText.of(issuer.authority()));
        String file = directory + "/token.jwt";
        if (!isReusable(output.read(file), credential.certificate())) {
            // Write the token without a trailing newline. If a client copied the newline into the authorization header,
            // the call would fail, and Python's grpcio would print the whole token in its error message.
            output.writePrivate(file, token(spiffeId, credential.certificate()));
        }
    }

    /** Returns whether the token is still valid and bound to this certificate. */
    private boolean isReusable(@Nullable String token, X509Certificate certificate) {
        if (token == null) {
            return false;
        }
        try {
            SignedJWT jwt = SignedJWT.parse(token.strip());
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            Date expiresAt = claims.getExpirationTime();
            return jwt.verify(new ECDSAVerifier(tokens.publicKey()))
                    && expiresAt != null
                    && CredentialFiles.isValidBeyondRenewalMargin(expiresAt.toInstant(), clock)
                    && TokenSigner.confirmation(certificate).equals(claims.getClaim("cnf"));
        } catch (ParseException | JOSEException e) {
            return false; // The file does not contain a token from this issuer.
        }
    }

    private String token(String spiffeId, X509Certificate certificate) {
        Instant now = clock.instant();
        Instant expiry = Collections.min(List.of(
                now.plus(CertificateAuthority.LIFETIME),
                certificate.getNotAfter().toInstant()));
        return tokens.sign(name.issuer(), spiffeId, DevDirectory.AUDIENCE, certificate, now, expiry);
    }
}
