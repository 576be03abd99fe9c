package io.rollcall.devcerts;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.TokenSigner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;

/**
 * Lets tests read a directory of development certificates, and create credentials that the gateway must refuse.
 *
 * <pre>{@code
 * DevCerts.in(dir).issue(NodeRange.parse("alpha:1-5"));
 * DevNamespace alpha = DevCerts.open(dir).namespace("alpha");
 * Credential expired = alpha.issuer().certificate(alpha.nodeSpec(7).validity(lastYear, yesterday));
 * String unbound = alpha.tokens().token(alpha.tokens().specFor(expired.certificate()).unbound());
 * }</pre>
 */
public final class DevCerts extends QuickDevDirectory {
    private DevCerts(Path dir, Clock clock) {
        super(dir, clock);
    }

    /**
     * Returns an instance whose {@link #issue} method writes to {@code dir}. The directory does not have to exist yet.
     */
    public static DevCerts in(Path dir) {
        return in(dir, Clock.systemUTC());
    }

    /** Like {@link #in(Path)}, but uses the given clock. */
    public static DevCerts in(Path dir, Clock clock) {
        return new DevCerts(dir, clock);
    }

    /**
     * Opens a directory that already contains development certificates.
     *
     * @throws DevCertsException if the directory contains no development certificates
     */
    public static DevCerts open(Path dir) {
        DevCerts certs = in(dir);
        if (!Files.isDirectory(certs.dir.resolve(IssuerFiles.DIRECTORY))) {
            throw new DevCertsException("No development certificates in " + dir + ": run scripts/dev-certs " + dir);
        }
        return certs;
    }

    /** Omits the CRLs, because tests replace a namespace's CA, or add a CRL of their own. */
    @Override
    String configurationText(Collection<NamespaceName> namespaces) {
        return super.configurationText(namespaces).replaceAll(" +crl: .*\n", "");
    }

    /** Varargs form of {@link #issue(Collection)}. */
    public List<Path> issue(NodeRange... ranges) {
        return issue(List.of(ranges));
    }

    /** Adds a namespace. Unlike {@link #issue}, this does not verify and renew the credentials of all others. */
    public void add(NodeRange range) {
        new QuickDevDirectory(dir, clock) {
            @Override
            void renewNamespace(NamespaceFiles files, NavigableSet<Integer> nodes, String gatewayCa) {
                if (files.name().equals(range.namespace())) {
                    super.renewNamespace(files, nodes, gatewayCa);
                }
            }

            @Override
            String configurationText(Collection<NamespaceName> namespaces) {
                return DevCerts.this.configurationText(namespaces);
            }
        }.issue(List.of(range));
    }

    /**
     * Returns the namespace with the given name.
     *
     * @throws DevCertsException if the directory has no such namespace
     */
    public DevNamespace namespace(String name) {
        OutputDirectory output = openOutput();
        NamespaceName namespace = new NamespaceName(name);
        CertificateAuthority ca = loadCa(name);
        String file = IssuerFiles.tokenFile(namespace);
        ECPrivateKey key = new IssuerFiles(output, clock).parseKey(file, readRequired(output, file));
        return new DevNamespace(
                new NamespaceFiles(output, namespace, ca, new TokenSigner(key), clock),
                new TokenIssuer(namespace, key, clock));
    }

    /** Returns the CA that issues the gateway's server certificate. Clients must trust this CA. */
    public CertificateAuthority serverIssuer() {
        return loadCa(NamespaceName.RESERVED);
    }

    /** Returns the gateway's server certificate and its private key. */
    public Credential server() {
        return load(openOutput(), "gateway/");
    }

    private CertificateAuthority loadCa(String name) {
        return new CertificateAuthority(load(openOutput(), IssuerFiles.DIRECTORY + "/" + name + "/"), clock);
    }

    static Credential load(OutputDirectory output, String prefix) {
        return new CredentialFiles(output, prefix)
                .read(readRequired(output, prefix + "cert.pem"), readRequired(output, prefix + "key.pem"));
    }

    static String readRequired(OutputDirectory output, String name) {
        String text = output.read(name);
        if (text == null) {
            throw new DevCertsException(output.path(name) + " is missing: run scripts/dev-certs " + output.path(""));
        }
        return text;
    }
}
