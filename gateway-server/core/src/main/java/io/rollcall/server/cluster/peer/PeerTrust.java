package io.rollcall.server.cluster.peer;

import io.rollcall.server.access.cert.CertificateRefusedException;
import io.rollcall.server.access.cert.ChainTrustManager;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.access.cert.LeafValidator;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.trust.TrustAlarms;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Verifies during the TLS handshake that a peer (another gateway) belongs to the same gateway cluster as this gateway.
 * The peer's certificate must contain the SPIFFE ID {@code spiffe://<trust-domain>/ns/gateway/gateway/<name>} and chain
 * to a CA in {@link Setting#PEER_CA}. Host names are not verified, because gateways identify each other by SPIFFE ID.
 * Thread-safe.
 */
public final class PeerTrust {
    private static final Pattern ID =
            Pattern.compile("spiffe://([a-z0-9._-]{1,255})/ns/gateway/gateway/[A-Za-z0-9._-]{1,255}");

    private final String trustDomain;
    private final Clock clock;
    private volatile Loaded active;

    /**
     * The loaded peer trust bundle and CRLs.
     *
     * @param generation incremented on each reload, which causes peer certificates to be validated again
     */
    private record Loaded(long generation, TrustMaterial material) {}

    private record Validation(long generation, long validUntilMillis) {}

    /** @throws IllegalArgumentException if a file is unreadable or invalid. The message names the file. */
    public PeerTrust(GatewayConfig config, Clock clock) {
        this.trustDomain = config.get(Setting.TRUST_DOMAIN);
        this.clock = clock;
        this.active = new Loaded(1, TrustMaterial.ofPeers(config, clock.instant()));
    }

    /**
     * Reloads the peer CA and CRL files. If a file is invalid, this method throws {@code IllegalArgumentException} and
     * the previously loaded CAs and CRLs stay active.
     */
    public void reload(GatewayConfig config) {
        Instant now = clock.instant();
        TrustMaterial loaded = TrustMaterial.ofPeers(config, now);
        List<String> regressions = loaded.checkReplacement(active.material, now);
        if (!regressions.isEmpty()) {
            throw new IllegalArgumentException(
                    String.join("; ", regressions) + ". If the change is intended, restart the gateway");
        }
        active = new Loaded(active.generation + 1, loaded);
    }

    /** Returns the peer CAs and CRLs that are in effect. */
    TrustMaterial material() {
        return active.material;
    }

    /** Raises or clears the alarms about expired peer CAs, and about outdated or unverified peer CRLs. */
    public void updateAlarms(Alarms alarms) {
        new TrustAlarms(alarms, Optional.empty()).update(active.material, clock.instant());
    }

    /** Another gateway, identified by the certificate that it presented. Thread-safe. */
    public final class Peer {
        private final String id;
        private final X509Certificate[] chain;
        private volatile Validation validation;

        private Peer(String id, X509Certificate[] chain, Validation validation) {
            this.id = id;
            this.chain = chain;
            this.validation = validation;
        }

        /** Returns the peer's SPIFFE ID. */
        public String id() {
            return id;
        }

        /**
         * Checks that the peer's certificate is still valid. The previous validation result is normally reused. The
         * certificate is validated again if the CA and CRL files have been reloaded, or if a certificate in its
         * certification path has expired.
         *
         * @throws RefusedException if the certificate is no longer valid
         */
        public void requireValid() {
            Validation last = validation;
            if (last.generation != active.generation || clock.millis() > last.validUntilMillis) {
                try {
                    validation = validate(chain);
                } catch (CertificateRefusedException e) {
                    throw Refusal.CREDENTIAL_REVOKED.because(
                            "the peer gateway's certificate is no longer valid: " + e.getMessage());
                }
            }
        }
    }

    /**
     * Validates a peer's certificate chain and returns the peer.
     *
     * @param chain the peer's certificates, leaf first
     * @throws CertificateRefusedException if the chain does not identify a gateway of this gateway cluster
     */
    public Peer identify(X509Certificate[] chain) throws CertificateRefusedException {
        return new Peer(id(chain), chain.clone(), validate(chain));
    }

    /**
     * Returns the SPIFFE ID of this gateway's own certificate.
     *
     * @throws IllegalArgumentException if other gateways would refuse the certificate
     */
    public String ownId(X509Certificate own) {
        try {
            return id(new X509Certificate[] {own});
        } catch (CertificateRefusedException e) {
            throw new IllegalArgumentException("peer-certificate: " + e.getMessage(), e);
        }
    }

    private String id(X509Certificate[] chain) throws CertificateRefusedException {
        if (chain.length == 0) {
            throw new CertificateRefusedException(Reason.CERTIFICATE_MISSING, "the peer presented no certificate");
        }
        TrustMaterial.requireLength(chain);
        String uri = LeafValidator.uri(chain[0]);
        Matcher parts = ID.matcher(uri);
        if (!parts.matches() || !parts.group(1).equals(trustDomain)) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_PROFILE, "expected spiffe://" + trustDomain + "/ns/gateway/gateway/<name>");
        }
        return uri;
    }

    private Validation validate(X509Certificate[] chain) throws CertificateRefusedException {
        Loaded current = active;
        return new Validation(
                current.generation,
                current.material.validate(chain, clock.instant()).validUntilMillis());
    }

    /** Returns a trust manager for incoming connections, which accepts any gateway of the gateway cluster. */
    public ChainTrustManager trustManagerForAnyPeer() {
        return trustManager(this::identify);
    }

    /**
     * Returns a trust manager for outgoing connections, which accepts only the gateway with the given SPIFFE ID.
     *
     * @param onAccepted called with the peer each time a handshake accepts the peer's certificate
     * @param onRefused receives the reason if the peer's certificate is invalid
     * @param onOtherGateway receives the SPIFFE ID if the certificate is valid, but belongs to another gateway
     */
    public ChainTrustManager trustManagerFor(
            String id, Consumer<Peer> onAccepted, Consumer<Reason> onRefused, Consumer<String> onOtherGateway) {
        return trustManager(chain -> {
            Peer found;
            try {
                found = identify(chain);
            } catch (CertificateRefusedException e) {
                onRefused.accept(e.reason());
                throw e;
            }
            if (!found.id().equals(id)) {
                onOtherGateway.accept(found.id());
                throw new CertificateRefusedException(
                        Reason.CERTIFICATE_PROFILE,
                        "expected to reach gateway " + id + ", but the peer's certificate identifies gateway "
                                + found.id());
            }
            onAccepted.accept(found);
        });
    }

    @FunctionalInterface
    private interface Check {
        void check(X509Certificate[] chain) throws CertificateException;
    }

    /** A trust manager that applies the same check to clients and servers. */
    private static ChainTrustManager trustManager(Check check) {
        return new ChainTrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
                check.check(chain);
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
                check.check(chain);
            }
        };
    }
}
