package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.Credential;
import io.rollcall.server.base.config.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The configuration file, certificates and key sets of a gateway with the namespaces "alpha" and "beta". The namespace
 * "alpha" also has a certificate revocation list (CRL). Tests rewrite these files while the gateway runs.
 */
public final class TenantFiles {
    public static final String EMPTY_KEY_SET = "{\"keys\":[]}\n";

    /**
     * Three JSON Web Keys that the gateway cannot use to verify tokens. The first has an unsupported curve, the second
     * an unsupported key type, and the third an unsupported {@code use} parameter.
     */
    public static final String UNSUPPORTED_KEYS = """
            {"kty":"EC","kid":"future","crv":"P-1024","x":"AAAA","y":"AAAA"},
            {"kty":"AKP","kid":"post-quantum","alg":"ML-DSA-44","pub":"AAAA"},
            {"kty":"RSA","use":"x509-svid","n":"AAAA","e":"AQAB"}""";

    public final DevCerts certs;
    public final DevNamespace alpha;
    public final DevNamespace beta;
    /** The configuration file, which lists the namespaces alpha and beta in that order. */
    public final Path yaml;

    public final Path bundle;
    public final Path crl;
    public final Path jwks;
    public final Path betaBundle;
    /** The gateway's server certificate. */
    public final Path certificate;

    public final Path key;
    private final Map<Path, String> originals = new LinkedHashMap<>();

    public TenantFiles(Path dir) throws IOException {
        certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-5"), NodeRange.parse("beta:1-5"));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        Path files = certs.dir();
        yaml = files.resolve("own.yaml");
        bundle = files.resolve("alpha/ca.pem");
        crl = files.resolve("alpha/crl.pem");
        jwks = files.resolve("alpha/jwks.json");
        betaBundle = files.resolve("beta/ca.pem");
        certificate = files.resolve("gateway/cert.pem");
        key = files.resolve("gateway/key.pem");
        Files.writeString(crl, TestCrls.of(alpha.issuer()));
        Files.writeString(
                yaml,
                Files.readString(certs.configuration()).replace("  alpha:\n", "  alpha:\n    crl: alpha/crl.pem\n"));
        for (Path file : List.of(yaml, bundle, crl, jwks, betaBundle, certificate, key)) {
            originals.put(file, Files.readString(file));
        }
    }

    /** Returns a JSON Web Key Set (JWKS) that contains the given keys. Each argument is the JSON text of one key. */
    public static String keySet(String... keys) {
        return "{\"keys\":[" + String.join(",", keys) + "]}\n";
    }

    /** Returns the original, valid content of a file. */
    public String original(Path file) {
        return originals.get(file);
    }

    /** Restores the original content of all files. */
    public void restore() throws IOException {
        for (Map.Entry<Path, String> file : originals.entrySet()) {
            write(file.getKey(), file.getValue());
        }
    }

    /**
     * Returns a builder for a gateway that uses this configuration and these certificates, and keeps its data under
     * {@code dir}.
     */
    public GatewayBuilder gateway(Path dir) {
        return GatewayBuilder.in(dir).certs(certs).options("--config", yaml.toString());
    }

    /** Replaces a file atomically, by writing a temporary file and renaming it. */
    public static void write(Path file, String content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(temporary, content);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Replaces the gateway's server certificate and key. */
    public void renew(Credential renewed) throws IOException {
        write(key, renewed.keyPem());
        write(certificate, renewed.certificatePem());
    }

    /** Returns the text of the original configuration file, with one setting added to the namespace "alpha". */
    public String withAlphaSetting(String setting) {
        return original(yaml).replace("  alpha:\n", "  alpha:\n    " + setting + "\n");
    }

    /** Returns the current configuration without the namespace alpha. */
    public String withoutAlpha() throws IOException {
        String text = Files.readString(yaml);
        return text.substring(0, text.indexOf("  alpha:\n")) + text.substring(text.indexOf("  beta:\n"));
    }

    /** Returns a new CA for the namespace "alpha". The CA has not issued any certificates yet. */
    public static CertificateAuthority newAuthority() {
        return newAuthority("alpha");
    }

    /** Returns a new self-signed CA with the given name, for another tenant or an unrelated party. */
    public static CertificateAuthority newAuthority(String name) {
        return CertificateAuthority.selfSigned(DevCerts.authoritySpec(name), Clock.systemUTC());
    }

    /** Returns the option for a gateway whose namespaces are applied or restored, so that the API can change them. */
    public static String importNothing(DevCerts certs) {
        return "--config=" + TestSettings.withoutNamespaces(certs.configuration());
    }
}
