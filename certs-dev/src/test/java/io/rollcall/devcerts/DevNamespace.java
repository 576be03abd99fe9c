package io.rollcall.devcerts;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import java.nio.file.Path;

/**
 * A namespace in a directory of development certificates. Provides the namespace's CA and token issuer, and the
 * credential files for its nodes, operator and reader.
 *
 * <p>Reads are not synchronized with renewal. If another process is renewing the files, a read can return the new key
 * together with the old certificate.
 */
public final class DevNamespace {
    /** The name of the operator identity for which dev-certs issues credentials in every namespace. */
    public static final String OPERATOR = NamespaceFiles.OPERATOR;

    /** The name of the reader identity for which dev-certs issues credentials in every namespace. */
    public static final String READER = NamespaceFiles.READER;

    private final OutputDirectory output;
    private final NamespaceName name;
    private final CertificateAuthority issuer;
    private final TokenIssuer tokens;
    private final NamespaceFiles files;

    DevNamespace(NamespaceFiles files, TokenIssuer tokens) {
        this.files = files;
        this.output = files.output();
        this.name = files.name();
        this.issuer = files.issuer();
        this.tokens = tokens;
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
        return files.nodeSpec(id);
    }

    /** Returns the default certificate spec for an operator. */
    public CertificateSpec operatorSpec(String operator) {
        return files.operatorSpec(operator);
    }

    /** Returns the default certificate spec for a reader. */
    public CertificateSpec readerSpec(String reader) {
        return files.readerSpec(reader);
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

    private DevCredentials load(String directory) {
        Credential credential = DevCerts.load(output, directory + "/");
        return new DevCredentials(
                credential,
                DevCerts.readRequired(output, directory + "/token.jwt").strip());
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
