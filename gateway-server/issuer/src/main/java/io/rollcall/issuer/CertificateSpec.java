package io.rollcall.issuer;

import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.jspecify.annotations.Nullable;

/**
 * Describes a certificate to issue. Start with {@link #client}, {@link #server} or {@link #authority} and adjust the
 * result; every method returns a modified copy. Nothing is validated, so that tests can create certificates that the
 * gateway must refuse.
 */
public final class CertificateSpec {
    /** The supported key usage bits (RFC 5280 §4.2.1.3). */
    public enum KeyUse {
        DIGITAL_SIGNATURE(KeyUsage.digitalSignature),
        KEY_ENCIPHERMENT(KeyUsage.keyEncipherment),
        KEY_AGREEMENT(KeyUsage.keyAgreement),
        KEY_CERT_SIGN(KeyUsage.keyCertSign),
        CRL_SIGN(KeyUsage.cRLSign);

        final int bit;

        KeyUse(int bit) {
            this.bit = bit;
        }
    }

    /** Extended key usage (RFC 5280 §4.2.1.12). */
    public enum Purpose {
        CLIENT_AUTH("1.3.6.1.5.5.7.3.2"),
        SERVER_AUTH("1.3.6.1.5.5.7.3.1");

        final String oid;

        Purpose(String oid) {
            this.oid = oid;
        }
    }

    String subject;
    List<GeneralName> names = List.of();

    @Nullable
    Integer pathLength = null;

    Set<KeyUse> keyUses = Set.of(KeyUse.DIGITAL_SIGNATURE);
    Set<Purpose> purposes = Set.of();

    @Nullable
    Instant notBefore = null;

    @Nullable
    Instant notAfter = null;

    @Nullable
    KeyPair keys = null;

    @Nullable
    String signature = null;

    List<String> permittedUris = List.of();
    boolean hasKeyIdentifiers = true;
    List<Extension> extensions = List.of();

    private CertificateSpec(String subject) {
        this.subject = subject;
    }

    /**
     * Returns a spec for the client certificate of a node or an operator. The certificate has the given URI as its only
     * subject alternative name.
     */
    public static CertificateSpec client(String subject, String uri) {
        return new CertificateSpec(subject).purposes(Purpose.CLIENT_AUTH).uri(uri);
    }

    /** Returns the spec of a server certificate for localhost, 127.0.0.1 and ::1. */
    public static CertificateSpec server(String subject) {
        CertificateSpec leaf = new CertificateSpec(subject).purposes(Purpose.SERVER_AUTH);
        return leaf.host("localhost").address("127.0.0.1").address("::1");
    }

    /** Returns a spec for a CA certificate that may sign only leaf certificates. */
    public static CertificateSpec authority(String subject) {
        return new CertificateSpec(subject)
                .keyUses(KeyUse.KEY_CERT_SIGN, KeyUse.CRL_SIGN)
                .asAuthority(0);
    }

    /**
     * Lets a node also act as a server for its peers. The DNS name need not resolve. It exists for TLS libraries that
     * cannot check a URI, and its top-level domain is reserved for private use.
     */
    public CertificateSpec asPeer(String namespace, int nodeId) {
        return purposes(Purpose.CLIENT_AUTH, Purpose.SERVER_AUTH)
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

    /** Replaces the key usages. Without arguments, the extension is omitted. */
    public CertificateSpec keyUses(KeyUse... uses) {
        return with(copy -> copy.keyUses = Set.of(uses));
    }

    /** Replaces the extended key usages. Without arguments, the extension is omitted. */
    public CertificateSpec purposes(Purpose... purposes) {
        return with(copy -> copy.purposes = Set.of(purposes));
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

    /**
     * Adds a name constraint to a CA certificate, so that the CA may issue certificates only for URIs with one of the
     * given hosts. A host with a leading dot, such as {@code .example.org}, permits all subdomains (RFC 5280
     * §4.2.1.10).
     */
    public CertificateSpec permittedUris(String... hosts) {
        return with(copy -> copy.permittedUris = List.of(hosts));
    }

    /** Omits the subject and authority key identifiers, so that the issuer can be found only by its name. */
    public CertificateSpec withoutKeyIdentifiers() {
        return with(copy -> copy.hasKeyIdentifiers = false);
    }

    /** Adds a non-critical extension with the given DER-encoded value. */
    public CertificateSpec extension(String oid, byte[] value) {
        Extension added = new Extension(new ASN1ObjectIdentifier(oid), false, value);
        return with(copy -> copy.extensions =
                Stream.concat(extensions.stream(), Stream.of(added)).toList());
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
        copy.permittedUris = permittedUris;
        copy.hasKeyIdentifiers = hasKeyIdentifiers;
        copy.extensions = extensions;
        change.accept(copy);
        return copy;
    }
}
