package io.rollcall.server.identity;

import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.HandshakeFailure.Reason;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Decides in the TLS handshake whether the other side is a gateway of the same cluster: its certificate names {@code
 * spiffe://<trust-domain>/ns/gateway/gateway/<name>}, and a CA in {@link Setting#PEER_CA} vouches for it. No host name is
 * checked, as gateways find each other by their identity. Any thread.
 */
public final class PeerTrust {
    private static final Pattern ID =
            Pattern.compile("spiffe://([a-z0-9._-]{1,255})/ns/gateway/gateway/[A-Za-z0-9._-]{1,255}");

    private final String trustDomain;
    private final Clock clock;
    private volatile Files inForce;

    /**
     * What the files say.
     *
     * @param generation another one after each change: certificates are checked again then
     */
    private record Files(long generation, TrustBundle bundle, RevocationList withdrawn) {}

    private record Vetting(long generation, long untilMillis) {}

    /** @throws IllegalArgumentException if a file cannot be used; the message names it */
    public PeerTrust(GatewayConfig config, Clock clock) {
        this.trustDomain = config.get(Setting.TRUST_DOMAIN);
        this.clock = clock;
        this.inForce = load(config, null);
    }

    /** Reads the files anew. The same errors as at first; what was in force stays then. */
    public void renew(GatewayConfig config) {
        inForce = load(config, inForce);
    }

    private Files load(GatewayConfig config, @Nullable Files before) {
        Instant now = clock.instant();
        TrustBundle bundle = TrustBundle.load(
                "peer-ca",
                config.get(Setting.PEER_CA).orElseThrow(),
                config.get(Setting.DEV),
                before == null ? Set.of() : before.bundle.authorities(),
                now);
        RevocationList withdrawn = config.get(Setting.PEER_CRL)
                .map(file -> RevocationList.load(
                        "peer-crl", file, bundle, before == null ? Set.of() : before.withdrawn.lists(), now))
                .orElse(RevocationList.NONE);
        return new Files(before == null ? 1 : before.generation + 1, bundle, withdrawn);
    }

    /** Another gateway, by the certificate of its connection. Thread-safe. */
    public final class Peer {
        private final String id;
        private final X509Certificate[] chain;
        private volatile Vetting vetting;

        private Peer(String id, X509Certificate[] chain, Vetting vetting) {
            this.id = id;
            this.chain = chain;
            this.vetting = vetting;
        }

        /** The SPIFFE ID. */
        public String id() {
            return id;
        }

        /**
         * Returns if its certificate is still valid. Cheap unless the files have changed.
         *
         * @throws RefusedException otherwise
         */
        public void require() {
            Vetting last = vetting;
            if (last.generation != inForce.generation || clock.millis() > last.untilMillis) {
                try {
                    vetting = vet(chain);
                } catch (CertificateRefusedException e) {
                    throw Refusal.CREDENTIAL_WITHDRAWN.because(
                            "this gateway's certificate is no longer valid here: " + e.getMessage());
                }
            }
        }
    }

    /**
     * Identifies the other side of a connection.
     *
     * @param chain its own certificate first
     * @throws CertificateRefusedException if it is no gateway of this cluster
     */
    public Peer identify(X509Certificate[] chain) throws CertificateRefusedException {
        return new Peer(id(chain), chain.clone(), vet(chain));
    }

    /**
     * Returns the SPIFFE ID of this gateway's own certificate.
     *
     * @throws IllegalArgumentException if other gateways would refuse it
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
            throw new CertificateRefusedException(Reason.CERTIFICATE_MISSING, "expected a gateway's certificate");
        }
        String uri = LeafRules.uri(chain[0]);
        Matcher parts = ID.matcher(uri);
        if (!parts.matches() || !parts.group(1).equals(trustDomain)) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_PROFILE, "expected spiffe://" + trustDomain + "/ns/gateway/gateway/<name>");
        }
        return uri;
    }

    private Vetting vet(X509Certificate[] chain) throws CertificateRefusedException {
        Files present = inForce;
        return new Vetting(
                present.generation, Vouching.until(present.bundle, present.withdrawn, chain, clock.instant()));
    }

    /** Returns trust in any gateway of the cluster: for those that connect here. */
    public X509ExtendedTrustManager inAll() {
        return new Trust(this::identify);
    }

    /**
     * Returns trust in one gateway: for connections to it.
     *
     * @param accepted takes it in each handshake
     * @param refused takes why its certificate is not valid
     */
    public X509ExtendedTrustManager in(String id, Consumer<Peer> accepted, Consumer<Reason> refused) {
        return new Trust(chain -> {
            Peer found;
            try {
                found = identify(chain);
            } catch (CertificateRefusedException e) {
                refused.accept(e.reason());
                throw e;
            }
            if (!found.id().equals(id)) {
                throw new CertificateRefusedException(
                        Reason.CERTIFICATE_PROFILE, "expected the gateway " + id + ", found " + found.id());
            }
            accepted.accept(found);
        });
    }

    @FunctionalInterface
    private interface Check {
        void check(X509Certificate[] chain) throws CertificateException;
    }

    /** Asks the same of clients and servers. */
    private static final class Trust extends X509ExtendedTrustManager {
        private final Check check;

        Trust(Check check) {
            this.check = check;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check.check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check.check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check.check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check.check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check.check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check.check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
