package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.CertificateIssuer;
import io.rollcall.devcerts.CertificateSpec;
import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The files of a gateway for alpha and beta, alpha's with a revocation list; written anew while the gateway runs. */
public final class Tenancy {
    public static final String EMPTY_KEY_SET = "{\"keys\":[]}\n";

    /** Keys by which no token is checked here: on a curve, of a kind and for a use that are strange. */
    public static final String OTHER_KINDS = """
            {"kty":"EC","kid":"future","crv":"P-1024","x":"AAAA","y":"AAAA"},
            {"kty":"AKP","kid":"post-quantum","alg":"ML-DSA-44","pub":"AAAA"},
            {"kty":"RSA","use":"x509-svid","n":"AAAA","e":"AQAB"}""";

    public final DevCerts certs;
    public final DevNamespace alpha;
    public final DevNamespace beta;
    /** The configuration; its namespaces are alpha and beta, in this order. */
    public final Path yaml;

    public final Path bundle;
    public final Path crl;
    public final Path jwks;
    public final Path betaBundle;
    /** The gateway's own. */
    public final Path certificate;

    public final Path key;
    private final Map<Path, String> good = new LinkedHashMap<>();

    public Tenancy(Path dir) throws IOException {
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
        Files.writeString(crl, alpha.issuer().revocationList());
        Files.writeString(
                yaml,
                Files.readString(certs.configuration()).replace("  alpha:\n", "  alpha:\n    crl: alpha/crl.pem\n"));
        for (Path file : List.of(yaml, bundle, crl, jwks, betaBundle, certificate, key)) {
            good.put(file, Files.readString(file));
        }
    }

    /** @param keys in JSON */
    public static String keySet(String... keys) {
        return "{\"keys\":[" + String.join(",", keys) + "]}\n";
    }

    /** What a file held at first. */
    public String good(Path file) {
        return good.get(file);
    }

    /** All files as they were at first. */
    public void putBack() throws IOException {
        for (Map.Entry<Path, String> file : good.entrySet()) {
            write(file.getKey(), file.getValue());
        }
    }

    /** Describes a gateway in {@code dir} that uses these files. */
    public GatewayBuilder gateway(Path dir) {
        return GatewayBuilder.in(dir).certs(certs).options("--config", yaml.toString());
    }

    /** As careful people write: beside, and then in its place. */
    public static void write(Path file, String content) throws IOException {
        Path beside = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(beside, content);
        Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Gives the gateway another certificate with its key. */
    public void renew(Credential renewed) throws IOException {
        write(key, renewed.keyPem());
        write(certificate, renewed.certificatePem());
    }

    /** The configuration with this among alpha's settings. */
    public String withAlphas(String setting) {
        return good(yaml).replace("  alpha:\n", "  alpha:\n    " + setting + "\n");
    }

    /** A configuration without alpha. */
    public String withoutAlpha() throws IOException {
        String text = Files.readString(yaml);
        return text.substring(0, text.indexOf("  alpha:\n")) + text.substring(text.indexOf("  beta:\n"));
    }

    /** A CA of alpha's that has vouched for nobody yet. */
    public static CertificateIssuer newAuthority() {
        return newAuthority("alpha");
    }

    /** One of another's, or of somebody's who is no tenant. */
    public static CertificateIssuer newAuthority(String name) {
        return CertificateIssuer.selfSigned(CertificateSpec.authority(name), Clock.systemUTC());
    }
}
