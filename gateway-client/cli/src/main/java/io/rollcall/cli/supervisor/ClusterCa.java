package io.rollcall.cli.supervisor;

import io.rollcall.file.DurableFiles;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.PemText;
import io.rollcall.pem.CertificateChain;
import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.util.IPAddress;

/**
 * The CA with which the members of one cluster authenticate each other (S5). The members do not use their Rollcall
 * credentials for this, because those can expire while the gateway is down. Each member has these files on its volume:
 *
 * <pre>
 *   rollcall-ca.pem             the CA's key and certificate. While the CA is being replaced, the file holds both CAs.
 *                               The first one then signs, and both are trusted.
 *   rollcall-tls/ca.pem         the certificates from rollcall-ca.pem, without the keys
 *   rollcall-tls/member.pem     this member's certificate and key
 *   rollcall-tls/server.pem     a certificate and key for a port that serves applications. The certificate has no
 *                               common name, which etcd would treat as a user name.
 *   rollcall-tls/allow-clients  created by a recipe whose server can distinguish an application from a member
 * </pre>
 */
public final class ClusterCa {
    /**
     * The maximum size of the CA's file. The limit is large enough for two P-256 CAs, which the file holds while the CA
     * is being replaced. It is small enough that the file fits into a node's metadata after {@link CaHandover} has
     * encrypted it.
     */
    private static final int MAX_BYTES = 4096;

    /** The index of the key usage bit that allows a CA to sign certificates (RFC 5280 §4.2.1.3). */
    private static final int KEY_CERT_SIGN = 5;

    /**
     * The lifetime of the CA and of the certificates that it issues. Nothing renews them, so they must outlast the
     * cluster.
     */
    private static final Duration LIFETIME = Duration.ofDays(36_500);

    /**
     * The common name in a member's certificate. etcd treats it as the user name, and a member needs the rights of root
     * to change the member list.
     */
    private static final String MEMBER_USER = "root";

    /** MongoDB recognizes members by the organizational unit. */
    private static final String MEMBER_SUBJECT = "O=Rollcall,OU=member,CN=" + MEMBER_USER;

    private static final String MEMBER_NAME = "member.rollcall.internal";

    private final Path file;
    private final Path directory;
    private byte[] content;

    /** Reads the CA, if the volume has one. A later change of the file takes effect at the supervisor's next start. */
    public ClusterCa(Path volume) throws IOException {
        file = volume.resolve("rollcall-ca.pem");
        directory = volume.resolve("rollcall-tls");
        content = normalize(read(file));
    }

    /**
     * Removes blank lines and carriage returns, so that saving the file in an editor does not change its fingerprint.
     */
    private static byte[] normalize(String text) {
        return (text + "\n").replaceAll("\\s*\\n\\s*", "\n").stripLeading().getBytes(StandardCharsets.UTF_8);
    }

    private static String read(Path source) throws IOException {
        return Files.notExists(source) ? "" : new String(Files.readAllBytes(source), StandardCharsets.UTF_8);
    }

    /** Returns the SHA-256 hash of the CA's file in hexadecimal, or an empty string if there is no CA. */
    String fingerprint() {
        return content.length == 0 ? "" : fingerprintOf(content);
    }

    static String fingerprintOf(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    byte[] content() {
        return content.clone();
    }

    Path directory() {
        return directory;
    }

    void create(String clusterId) throws IOException {
        Instant now = Instant.now();
        CertificateSpec spec = CertificateSpec.authority("CN=Rollcall cluster " + clusterId)
                .validity(now.minus(CertificateAuthority.CA_BACKDATE), now.plus(LIFETIME));
        Credential ca = CertificateAuthority.selfSigned(spec, Clock.systemUTC()).credential();
        store((ca.keyPem() + ca.certificatePem()).getBytes(StandardCharsets.UTF_8));
    }

    void store(byte[] next) throws IOException {
        DurableFiles.write(file, next, permissions("rw-------"));
        content = next.clone();
    }

    /**
     * Issues the member's certificates if they are missing, or were issued for another host or by another CA. Files
     * that are up to date are not rewritten, so that a member can restart on a full disk.
     */
    void certifyMember(String host) throws IOException {
        String trusted = trustedText();
        if (!read(directory.resolve("ca.pem")).equals(trusted)) {
            Files.createDirectories(directory, permissions("rwx------"));
            write(directory.resolve("ca.pem"), trusted, "rw-r--r--");
        }
        // When MariaDB 10.11.18 copies the data to a joining member (a state transfer), it requires the common name of
        // that member's certificate to be among the certificate's DNS names. The common name, MEMBER_USER, is therefore
        // added as a DNS name too.
        certify("member.pem", host, CertificateSpec.server(MEMBER_SUBJECT).host(MEMBER_USER));
        certify("server.pem", host, CertificateSpec.server("O=Rollcall,OU=server"));
    }

    private void certify(String fileName, String host, CertificateSpec identity) throws IOException {
        Path target = directory.resolve(fileName);
        String stored = read(target);
        if (stored.equals(withChecksum(host, stored.substring(stored.indexOf('\n') + 1)))) {
            return;
        }
        CertificateSpec spec = identity.purposes(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth)
                .host(MEMBER_NAME);
        Credential issued = issue(IPAddress.isValid(host) ? spec.address(host) : spec.host(host));
        write(target, withChecksum(host, issued.certificatePem() + issued.keyPem()), "rw-------");
    }

    /**
     * Puts a checksum of the host, the CA and the PEM text in front of that text. If any of the three changes, the
     * checksum no longer matches, and the certificate is issued again. Servers ignore the extra line (RFC 7468 §2).
     */
    private String withChecksum(String host, String pem) {
        return "Checksum " + fingerprintOf((host + fingerprint() + pem).getBytes(StandardCharsets.UTF_8)) + "\n" + pem;
    }

    /**
     * Writes the TLS files for an application into a new directory, and returns their names. The application always
     * gets the CA's certificates. It gets a client certificate and key only if the recipe has created the file
     * {@code allow-clients}. A client certificate is not safe with every server: Galera would accept the holder of any
     * certificate from this CA as a member.
     *
     * @param user the client certificate's common name, or empty for a client that signs in with a password. Such a
     *     client may need a certificate without a common name: once etcd has user accounts, its HTTP API refuses every
     *     certificate that has one.
     */
    public List<String> writeClientFiles(Path target, Optional<String> user) throws IOException {
        if (user.isPresent() && !user.get().matches("[\\w.@-]{1,64}")) {
            throw new IllegalArgumentException("--user: expected up to 64 letters, digits or characters from _.@-");
        } else if (content.length == 0 || Files.notExists(directory)) {
            throw SupervisorException.refused("the cluster's CA in " + file
                    + " is missing, or no server has started with it yet; check the path, and wait until the member"
                    + " is ready. An adopted cluster has no such CA");
        }
        String trusted = trustedText();
        if (!target.toFile().mkdirs()) {
            throw new IllegalArgumentException(
                    Files.exists(target)
                            ? target + " already exists; name a new directory"
                            : "cannot create " + target + "; check that its parent is a writable directory");
        }
        write(target.resolve("ca.pem"), trusted, "rw-r--r--");
        if (Files.notExists(directory.resolve("allow-clients"))) {
            return List.of("ca.pem");
        }
        String subject = user.map(name -> "CN=" + name).orElse("O=Rollcall,OU=application");
        Credential issued = issue(CertificateSpec.client(subject, "urn:rollcall:application"));
        write(target.resolve("cert.pem"), issued.certificatePem(), "rw-r--r--");
        write(target.resolve("key.pem"), issued.keyPem(), "rw-------");
        return List.of("ca.pem", "cert.pem", "key.pem");
    }

    private Credential issue(CertificateSpec spec) {
        Credential ca = parse().signer();
        Instant notBefore = ca.certificate().getNotBefore().toInstant();
        Instant notAfter = ca.certificate().getNotAfter().toInstant();
        return new CertificateAuthority(ca, Clock.systemUTC()).certificate(spec.validity(notBefore, notAfter));
    }

    private String trustedText() {
        return parse().trusted().stream().map(PemText::of).collect(Collectors.joining());
    }

    private record Parsed(Credential signer, List<X509Certificate> trusted) {}

    private Parsed parse() {
        try {
            return parse(content);
        } catch (CertificateException e) {
            throw SupervisorException.refused(file + " " + e.getMessage()
                    + "; correct it, or move it away and restart to receive the others' CA");
        }
    }

    private static Parsed parse(byte[] pem) throws CertificateException {
        if (pem.length > MAX_BYTES) {
            throw new CertificateException("has more than " + MAX_BYTES + " bytes");
        }
        try {
            String firstKey = new String(pem, StandardCharsets.UTF_8).split("(?<=END PRIVATE KEY-----)", 2)[0];
            PrivateKey key = Pem.privateKey(firstKey.getBytes(StandardCharsets.UTF_8));
            List<X509Certificate> trusted = Pem.certificates(pem);
            CertificateChain chain = CertificateChain.of(trusted, key)
                    .orElseThrow(() -> new CertificateException("has no certificate for its first key"));
            return new Parsed(new Credential(key, chain.path().getFirst()), trusted);
        } catch (PemException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    /**
     * Checks a CA that another node has sent, before it is stored. If an unusable CA reached the volume, every start
     * would fail until an operator removed it.
     *
     * @throws CertificateException if the CA is unusable. The message has no subject, because the caller puts a
     *     description of the CA in front of it.
     */
    static void requireUsable(byte[] pem) throws CertificateException {
        Credential signer = parse(pem).signer();
        X509Certificate certificate = signer.certificate();
        boolean[] keyUsage = certificate.getKeyUsage();
        if (certificate.getBasicConstraints() < 0 || (keyUsage != null && !keyUsage[KEY_CERT_SIGN])) {
            throw new CertificateException("is not allowed to sign certificates");
        }
        Instant now = Instant.now();
        Instant notBefore = certificate.getNotBefore().toInstant();
        Instant notAfter = certificate.getNotAfter().toInstant();
        if (now.isBefore(notBefore) || now.isAfter(notAfter)) {
            throw new CertificateException("is valid only from " + notBefore + " to " + notAfter);
        }
        if (!Arrays.equals(pem, normalize(new String(pem, StandardCharsets.UTF_8)))) {
            throw new CertificateException("would have another fingerprint after a restart");
        }
        try {
            new CertificateAuthority(signer, Clock.systemUTC()).certificate(CertificateSpec.server("CN=trial"));
        } catch (IllegalArgumentException e) {
            throw new CertificateException("cannot issue a certificate", e);
        }
    }

    private static void write(Path target, String text, String mode) throws IOException {
        DurableFiles.write(target, text.getBytes(StandardCharsets.UTF_8), permissions(mode));
    }

    private static FileAttribute<?> permissions(String mode) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
    }
}
