package io.rollcall.server.cluster.pki;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.server.access.cert.GatewayCa;
import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.PublicAddress;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.system.FileFailure;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.cluster.membership.AdvertisedHost;
import io.rollcall.server.cluster.membership.LocalNetwork;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues the gateway's own server and peer certificates, and writes them to the data directory. The gateway's TLS
 * listeners load them from there like any other certificate file. Each file holds a certificate together with its
 * private key, so that the two are replaced atomically. The gateway issues new certificates at every start, so the
 * files need no backup. Used by one thread at a time.
 */
public final class OwnCertificates {
    private static final Logger log = LoggerFactory.getLogger(OwnCertificates.class);

    /**
     * The host names and addresses that the server certificate always includes, so that an administrator can connect on
     * the gateway's machine or through a tunnel.
     */
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    private final GatewayConfig startupConfig;
    private final Clock clock;
    private final FileWatch caFiles;
    private final String advertisedHost;
    private Instant issuedAt;

    /** The hosts that the server certificate must name, or an empty list if the gateway does not issue it. */
    private List<String> serverHosts;

    private OwnCertificates(GatewayConfig config, Clock clock) {
        this.startupConfig = config;
        this.clock = clock;
        Optional<Path> key = config.get(Setting.TLS_CA_KEY_FILE);
        this.caFiles =
                FileWatch.loaded(key.map(file -> List.of(caFile(config), file)).orElse(List.of()));
        this.advertisedHost = key.isPresent() ? AdvertisedHost.chooseName(config, new LocalNetwork()) : "";
        this.issuedAt = clock.instant();
        this.serverHosts = serverHosts(config);
    }

    /**
     * Issues the gateway's own certificates at startup, if {@code tls-ca-key-file} is set. The caller must have locked
     * the data directory.
     *
     * @throws IllegalArgumentException if the gateway's CA cannot be used, or if the operator has supplied a server
     *     certificate that does not chain to the CA in {@code tls-ca}
     */
    public static OwnCertificates issue(GatewayConfig config, Clock clock) throws IOException {
        if (!config.issuesServerCertificate()) {
            ServerCertificate.requireIssuedByTlsCa(config);
        }
        OwnCertificates certificates = new OwnCertificates(config, clock);
        if (certificates.issuesAny()) {
            certificates.renew();
        }
        return certificates;
    }

    /** Reports the problems that would make {@link #issue} fail. Writes nothing. */
    public static void check(GatewayConfig config, Clock clock, Problems problems) {
        if (!config.issuesServerCertificate()) {
            problems.check(() -> ServerCertificate.requireIssuedByTlsCa(config));
        }
        if (config.issuesServerCertificate() || config.issuesPeerCertificate()) {
            problems.check(() -> loadCa(config, clock));
        }
    }

    private static GatewayCa loadCa(GatewayConfig config, Clock clock) {
        return GatewayCa.load(
                caFile(config), config.get(Setting.TLS_CA_KEY_FILE).orElseThrow(), clock);
    }

    private static Path caFile(GatewayConfig config) {
        return config.get(Setting.TLS_CA).orElseThrow();
    }

    boolean issuesAny() {
        return !serverHosts.isEmpty() || startupConfig.issuesPeerCertificate();
    }

    /** Replaces the certificates and their keys. */
    void renew() throws IOException {
        Instant now = clock.instant();
        GatewayCa ca = loadCa(startupConfig, clock);
        if (!serverHosts.isEmpty()) {
            write(GatewayConfig.ISSUED_SERVER_FILE, ca.serverPem(serverHosts));
            log.info("issued a server certificate for {}", String.join(", ", serverHosts));
        }
        if (startupConfig.issuesPeerCertificate()) {
            write(GatewayConfig.ISSUED_PEER_FILE, ca.peerPem(peerId()));
            log.info("issued a peer certificate for {}", peerId());
        }
        issuedAt = now;
    }

    private void write(String name, String pem) throws IOException {
        Path file = startupConfig.get(Setting.DATA_DIR).resolve(name);
        try {
            OwnerOnly.write(file, pem.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            String remedy = "check that the disk has free space and that the gateway's user can write to data-dir";
            throw new IOException(file + " " + FileFailure.describe("cannot be written", e, remedy), e);
        }
    }

    boolean isRenewalDue() {
        return GatewayCa.isRenewalDue(issuedAt, clock.instant());
    }

    /**
     * Returns the watch that detects changes to the CA's certificate and key files. The watch was created before those
     * files were first read, so it misses no change.
     */
    FileWatch caFiles() {
        return caFiles;
    }

    /** Updates the host names that the next server certificate will include, and returns whether they have changed. */
    boolean updateNames(GatewayConfig changed) {
        List<String> previous = serverHosts;
        serverHosts = serverHosts(changed);
        return !serverHosts.equals(previous);
    }

    private List<String> serverHosts(GatewayConfig config) {
        if (!config.issuesServerCertificate()
                || startupConfig.get(Setting.TLS_CA_KEY_FILE).isEmpty()) {
            return List.of();
        }
        return Stream.of(
                        config.get(Setting.PUBLIC_ADDRESSES).stream().map(PublicAddress::host),
                        config.get(Setting.ENROLL_ADDRESSES).stream().map(PublicAddress::host),
                        startupConfig.get(Setting.CONSOLE_URL).map(URI::getHost).stream(),
                        Stream.of(advertisedHost),
                        LOOPBACK.stream())
                .flatMap(hosts -> hosts)
                .flatMap(host -> certificateName(host).stream())
                .distinct()
                .toList();
    }

    /**
     * Returns the form of a host that goes into the certificate, or empty if no client can reach the gateway at that
     * host, as with a wildcard address.
     */
    private static Optional<String> certificateName(String host) {
        try {
            return Optional.of(Host.connectable(host).toLowerCase(Locale.ROOT).replaceFirst("(\\.|%.*)$", ""));
        } catch (BadAddressException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the SPIFFE ID for the peer certificate. The ID must not change while the gateway runs, but it need not be
     * unique, so gateways on one machine may share it.
     */
    private String peerId() {
        return "spiffe://" + startupConfig.get(Setting.TRUST_DOMAIN) + "/ns/gateway/gateway/"
                + advertisedHost.replaceAll("[^A-Za-z0-9._-]", "-");
    }
}
