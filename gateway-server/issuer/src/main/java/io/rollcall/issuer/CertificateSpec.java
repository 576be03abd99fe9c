package io.rollcall.issuer;

import java.math.BigInteger;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.jspecify.annotations.Nullable;

/**
 * Describes a certificate to issue. Start with {@link #client}, {@link #server} or {@link #authority} and adjust the
 * result; every method returns a modified copy. Nothing is validated, so that tests can create certificates that the
 * gateway must refuse.
 */
public final class CertificateSpec {

    String subject;
    List<GeneralName> names = List.of();

    @Nullable
    Integer pathLength = null;

    int keyUses = KeyUsage.digitalSignature;
    List<KeyPurposeId> purposes = List.of();

    @Nullable
    Instant notBefore = null;

    @Nullable
    Instant notAfter = null;

    @Nullable
    KeyPair keys = null;

    @Nullable
    String signature = null;

    @Nullable
    BigInteger serialNumber = null;

    boolean hasKeyIdentifiers = true;
    List<Extension> extensions = List.of();

    private CertificateSpec(String subject) {
        this.subject = subject;
    }

    /**
     * Returns a spec for the client certificate of a node, an operator or a reader. The certificate has the given URI
     * as its only subject alternative name.
     */
    public static CertificateSpec client(String subject, String uri) {
        return new CertificateSpec(subject)
                .purposes(KeyPurposeId.id_kp_clientAuth)
                .uri(uri);
    }

    /** Returns the spec of a server certificate for localhost, 127.0.0.1 and ::1. */
    public static CertificateSpec server(String subject) {
        CertificateSpec leaf = new CertificateSpec(subject).purposes(KeyPurposeId.id_kp_serverAuth);
        return leaf.host("localhost").address("127.0.0.1").address("::1");
    }

    /** Returns a spec for a CA certificate that may sign only leaf certificates. */
    public static CertificateSpec authority(String subject) {
        return new CertificateSpec(subject)
                .keyUses(KeyUsage.keyCertSign, KeyUsage.cRLSign)
                .asAuthority(0);
    }

    /**
     * Lets a node use the certificate also as a TLS server certificate, for connections from other nodes. Some TLS
     * libraries cannot verify a SPIFFE ID, so the certificate also gets a DNS name such as
     * {@code node-3.alpha.rollcall.internal}. The name need not resolve, and {@code .internal} is reserved for private
     * use.
     */
    public CertificateSpec asPeer(String namespace, int nodeId) {
        return purposes(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth)
                .host("node-" + nodeId + "." + namespace + ".rollcall.internal");
    }

    /** Returns the value of the subject alternative name extension. */
    public GeneralNames alternativeNames() {
        return new GeneralNames(names.toArray(GeneralName[]::new));
    }

    /** Sets the subject, as an X.500 name with the most general part first, such as {@code O=alpha,CN=node-7}. */
    public CertificateSpec subject(String name) {
        return with(copy -> copy.subject = name);
    }

    /** Adds a URI to the subject alternative names. */
    public CertificateSpec uri(String uri) {
        return name(new GeneralName(GeneralName.uniformResourceIdentifier, uri));
    }

    /** Adds a DNS name to the subject alternative names. */
    public CertificateSpec host(String host) {
        return name(new GeneralName(GeneralName.dNSName, host));
    }

    /** Adds an IPv4 or IPv6 address to the subject alternative names. */
    public CertificateSpec address(String address) {
        return name(new GeneralName(GeneralName.iPAddress, address));
    }

    /** Removes all subject alternative names. */
    public CertificateSpec withoutNames() {
        return with(copy -> copy.names = List.of());
    }

    /**
     * Makes the certificate a CA certificate. {@code pathLength} is the maximum number of intermediate CAs below this
     * CA.
     */
    public CertificateSpec asAuthority(int pathLength) {
        return with(copy -> copy.pathLength = pathLength);
    }

    /**
     * Replaces the key usages, which are constants of {@link KeyUsage}. Without arguments, the extension is omitted.
     */
    public CertificateSpec keyUses(int... uses) {
        return with(copy -> copy.keyUses = IntStream.of(uses).reduce(0, (a, b) -> a | b));
    }

    /** Replaces the extended key usages. Without arguments, the extension is omitted. */
    public CertificateSpec purposes(KeyPurposeId... purposes) {
        return with(copy -> copy.purposes = List.of(purposes));
    }

    /**
     * Sets the validity period, with a precision of seconds. The period may extend beyond the expiry of the issuing CA.
     * See {@link CertificateAuthority} for the default period.
     */
    public CertificateSpec validity(Instant notBefore, Instant notAfter) {
        return with(copy -> {
            copy.notBefore = notBefore;
            copy.notAfter = notAfter;
        });
    }

    /** Sets the key pair. By default, a new P-256 key pair is generated. */
    public CertificateSpec keys(KeyPair keys) {
        return with(copy -> copy.keys = keys);
    }

    /**
     * Sets the signature algorithm. Weak algorithms such as {@code SHA1withECDSA} are allowed. By default, the
     * algorithm is chosen to match the type of the issuer's key.
     */
    public CertificateSpec signedBy(String algorithm) {
        return with(copy -> copy.signature = algorithm);
    }

    /** Omits the subject and authority key identifiers, so that the issuer can be found only by its name. */
    public CertificateSpec withoutKeyIdentifiers() {
        return with(copy -> copy.hasKeyIdentifiers = false);
    }

    /** Adds an extension for which this class has no method, such as name constraints. */
    public CertificateSpec extension(Extension added) {
        return with(copy -> copy.extensions =
                Stream.concat(extensions.stream(), Stream.of(added)).toList());
    }

    /** Replaces the random serial number. */
    public CertificateSpec serialNumber(BigInteger number) {
        return with(copy -> copy.serialNumber = number);
    }

    private CertificateSpec name(GeneralName name) {
        return with(copy ->
                copy.names = Stream.concat(names.stream(), Stream.of(name)).toList());
    }

    private CertificateSpec with(Consumer<CertificateSpec> change) {

        CertificateSpec copy = new CertificateSpec(subject);
        copy.names = names;
        copy.pathLength = pathLength;
        copy.keyUses = keyUses;
        copy.purposes = purposes;
        copy.notBefore = notBefore;
        copy.notAfter = notAfter;
        copy.keys = keys;
        copy.signature = signature;
        copy.serialNumber = serialNumber;
        copy.hasKeyIdentifiers = hasKeyIdentifiers;
        copy.extensions = extensions;
        change.accept(copy);
        return copy;
    }
}
