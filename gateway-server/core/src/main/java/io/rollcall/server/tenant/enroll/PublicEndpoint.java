package io.rollcall.server.tenant.enroll;

import com.google.common.hash.Hashing;
import io.rollcall.issuer.PemText;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.PublicAddress;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.WatchedFiles;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The addresses and CA certificates with which nodes reach and verify the gateways. Thread-safe. */
public final class PublicEndpoint {
    private static final WatchedFiles.AlarmText NOT_RELOADED = new WatchedFiles.AlarmText(
            "the changed tls-ca file cannot be used", "nodes and join tokens receive the previous CA certificates");

    /**
     * The maximum number of CA IDs in a {@link #digest}. The digest is stored with every enrolled identity, so its size
     * must be bounded.
     */
    private static final int MAX_TRACKED_CAS = 8;

    private final Supplier<GatewayConfig> config;
    private final Path path;
    private final WatchedFiles file;
    private volatile X509Certificate presented;
    private volatile List<X509Certificate> authorities;
    private volatile int nodePort;
    private volatile int enrollPort;

    /**
     * The cached result of {@link #digest()}. It is needed twice a minute for every node, to check whether the node's
     * addresses and CAs are current, and it rarely changes.
     */
    private volatile Digest digest = new Digest(List.of(), "");

    private record Digest(List<?> inputs, String text) {}

    /** @throws IllegalArgumentException if {@code tls-ca} cannot be used; the message names the file */
    PublicEndpoint(Supplier<GatewayConfig> config, ReloadReports reports) {
        this.config = config;
        path = config.get().get(Setting.TLS_CA).orElseThrow();
        file = new WatchedFiles(
                FileWatch.loaded(List.of(path)), reports, Subject.of(AlarmType.TLS_CA), () -> NOT_RELOADED, () -> {
                    authorities = read(path);
                    return WatchedFiles.Outcome.APPLIED;
                });
        authorities = read(path);
        presented = authorities.getFirst();
        nodePort = config.get().get(Setting.PORT);
        enrollPort = config.get().get(Setting.ENROLL_PORT);
    }

    private static List<X509Certificate> read(Path file) {
        return PemFile.certificates(Setting.TLS_CA.name(), file);
    }

    Path caFile() {
        return path;
    }

    /**
     * Sets the CA that issued the server certificate that the gateway currently presents. Nodes need that CA to verify
     * the gateway, so the gateway keeps sending it to them even after it has been removed from the {@code tls-ca} file.
     */
    void presenting(X509Certificate ca) {
        presented = ca;
    }

    private Stream<X509Certificate> distributed() {
        return Stream.concat(Stream.of(presented), authorities.stream()).distinct();
    }

    WatchedFiles file() {
        return file;
    }

    /**
     * Sets the ports on which the gateway actually listens. They differ from the configured ports if those are 0, which
     * lets the operating system choose.
     */
    void listeningOn(int actualNodePort, int actualEnrollPort) {
        nodePort = actualNodePort;
        enrollPort = actualEnrollPort;
    }

    /**
     * Returns the CA certificates with which nodes verify the gateways, in PEM format. These are the certificates in
     * the {@code tls-ca} file, and the CA of the current server certificate. Any other content of the file is omitted.
     */
    public String gatewayCa() {
        return distributed().map(PemText::of).collect(Collectors.joining());
    }

    /** Returns the addresses of the node ports. */
    public List<HostPort> targets() {
        return targetsIn(config.get());
    }

    List<HostPort> targetsIn(GatewayConfig settings) {
        return settings.get(Setting.PUBLIC_ADDRESSES).stream()
                .map(address -> address.withDefaultPort(nodePort))
                .toList();
    }

    public List<HostPort> enrollAddresses() {
        List<PublicAddress> configured = config.get().get(Setting.ENROLL_ADDRESSES);
        return configured.isEmpty()
                ? targets().stream()
                        .map(target -> new HostPort(target.host(), enrollPort))
                        .distinct()
                        .toList()
                : configured.stream()
                        .map(address -> address.withDefaultPort(enrollPort))
                        .toList();
    }

    /**
     * Returns a short text that identifies the gateways' current addresses and CAs. The text starts with a hash of the
     * addresses and CAs, which does not depend on the order in which they are listed. The {@linkplain #idOf ID} of each
     * CA follows.
     */
    String digest() {
        List<?> inputs = digestInputs();
        Digest latest = digest;
        if (!latest.inputs().equals(inputs)) {
            latest = new Digest(inputs, computeDigest());
            if (inputs.equals(digestInputs())) {
                // Cache the digest only if no reload has changed the addresses or CAs while it was being computed.
                digest = latest;
            }
        }
        return latest.text();
    }

    private List<?> digestInputs() {
        GatewayConfig settings = config.get();
        List<PublicAddress> targets = settings.get(Setting.PUBLIC_ADDRESSES);
        return List.of(targets, settings.get(Setting.ENROLL_ADDRESSES), nodePort, enrollPort, presented, authorities);
    }

    private String computeDigest() {
        String content = Stream.of(
                        targets(),
                        enrollAddresses(),
                        distributed().map(PemText::of).toList())
                .map(part -> part.stream()
                        .map(Object::toString)
                        .distinct()
                        .sorted()
                        .toList()
                        .toString())
                .collect(Collectors.joining());
        return Long.toHexString(Hashing.sha256().hashUnencodedChars(content).asLong())
                + distributed()
                        .limit(MAX_TRACKED_CAS)
                        .map(PublicEndpoint::idOf)
                        .sorted()
                        .collect(Collectors.joining());
    }

    /**
     * Returns the ID by which a {@link #digest} names a CA. The ID covers both the subject and the key, because a
     * client needs both to match when it verifies a certificate.
     */
    public static String idOf(X509Certificate ca) {
        String content = ca.getSubjectX500Principal().getName() + KeyFingerprint.of(ca.getPublicKey());
        return "ca-"
                + Long.toHexString(Hashing.sha256().hashUnencodedChars(content).asLong());
    }

    /** Returns a join token that pins the CA of the active server certificate. */
    public JoinToken joinToken(String namespace, Optional<JoinToken.Secret> secret) {
        return new JoinToken(enrollAddresses(), namespace, KeyFingerprint.of(presented.getPublicKey()), secret);
    }
}
