package io.rollcall.devcerts;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.PemText;
import io.rollcall.issuer.TokenSigner;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Clock;
import java.util.Date;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A namespace in a directory of development certificates. Provides the namespace's CA and token issuer, and the
 * credential files for its nodes, operator and reader.
 *
 * <p>Reads are not synchronized with renewal. If another process is renewing the files, a read can return the new key
 * together with the old certificate.
 */
public final class DevNamespace {
    /** The name of the operator identity for which dev-certs issues credentials in every namespace. */
    public static final String OPERATOR = "admin";

    /** The name of the reader identity for which dev-certs issues credentials in every namespace. */
    public static final String READER = "monitor";

    private static final Pattern NODE_DIRECTORY = Pattern.compile("node-(0|[1-9][0-9]{0,9})");

    private final OutputDirectory output;
    private final NamespaceName name;
    private final CertificateAuthority issuer;
    private final TokenIssuer tokens;
    private final Clock clock;

    DevNamespace(
            OutputDirectory output, NamespaceName name, CertificateAuthority issuer, TokenIssuer tokens, Clock clock) {
        this.output = output;
        this.name = name;
        this.issuer = issuer;
        this.tokens = tokens;
        this.clock = clock;
    }

    /** Returns the name of the namespace. */
    public NamespaceName name() {
        return name;
    }

    /** Returns the CA of the namespace. */
    public CertificateAuthority issuer() {
        return issuer;
    }

    /** Returns the token issuer of the namespace. */
    public TokenIssuer tokens() {
        return tokens;
    }

    /** Returns the default certificate spec for a node. */
    public CertificateSpec nodeSpec(int id) {
        return CertificateSpec.client("O=" + name + ",CN=node-" + id, name.node(id))
                .asPeer(name.value(), id);
    }

    /** Returns the default certificate spec for an operator. */
    public CertificateSpec operatorSpec(String operator) {
        return CertificateSpec.client("O=" + name + ",CN=operator-" + operator, name.operator(operator));
    }

    /** Returns the default certificate spec for a reader. */
    public CertificateSpec readerSpec(String reader) {
        return CertificateSpec.client("O=" + name + ",CN=reader-" + reader, name.reader(reader));
    }

    /** Issues a certificate and a matching token without writing any files. */
    public DevCredentials mint(CertificateSpec spec) {
        Credential credential = issuer.certificate(spec);
        return new DevCredentials(credential, tokens.token(tokens.specFor(credential.certificate())));
    }

    /** Returns the directory that contains the node's certificate, key, token and {@code bundle.pem}. */
    public Path nodeDirectory(int id) {
        return output.path(node(name, id));
    }

    /** Returns the directory that contains the operator's certificate, key and token. */
    public Path operatorDirectory() {
        return output.path(operator(name));
    }

    /** Returns the directory that contains the reader's certificate, key and token. */
    public Path readerDirectory() {
        return output.path(reader(name));
    }

    /**
     * Loads the credentials of a node.
     *
     * @throws DevCertsException if the node has no files
     */
    public DevCredentials node(int id) {
        return load(node(name, id));
    }

    /**
     * Loads the credentials of the operator.
     *
     * @throws DevCertsException if the operator has no files
     */
    public DevCredentials operator() {
        return load(operator(name));
    }

    /**
     * Loads the credentials of the reader.
     *
     * @throws DevCertsException if the reader has no files
     */
    public DevCredentials reader() {
        return load(reader(name));
    }

    /**
     * Writes this namespace's trust bundle and JWKS. Also writes credentials for the operator, the reader and the given
     * nodes. Files that are already up to date are left unchanged.
     */
    void renew(NavigableSet<Integer> nodes) {
        output.writePublic(name + "/ca.pem", PemText.of(issuer.authority()));
        output.writePublic(name + "/jwks.json", tokens.jwks());
        renew(operator(name), operatorSpec(OPERATOR));
        renew(reader(name), readerSpec(READER));
        for (int id : nodes) {
            renew(node(name, id), nodeSpec(id));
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

    private DevCredentials load(String directory) {
        Credential credential = new CredentialFiles(output, directory + "/").load();
        return new DevCredentials(
                credential, output.readRequired(directory + "/token.jwt").strip());
    }

    private void renew(String directory, CertificateSpec spec) {
        Credential credential = new CredentialFiles(output, directory + "/").renew(spec, issuer, clock);
        output.writePublic(directory + "/bundle.pem", PemText.of(issuer.authority()));
        String file = directory + "/token.jwt";
        if (!isReusable(output.read(file), credential.certificate())) {
            // Write the token without a trailing newline. If a client copied the newline into the authorization header,
            // the call would fail. Python's grpcio would also reveal the token in its error message.
            output.writePrivate(file, tokens.token(tokens.specFor(credential.certificate())));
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

    private static String node(NamespaceName name, int id) {
        return name + "/node-" + id;
    }

    private static String operator(NamespaceName name) {
        return name + "/operator-" + OPERATOR;
    }

    private static String reader(NamespaceName name) {
        return name + "/reader-" + READER;
    }
}
