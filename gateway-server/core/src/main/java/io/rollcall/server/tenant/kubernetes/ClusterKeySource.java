package io.rollcall.server.tenant.kubernetes;

import io.rollcall.pem.Pem;
import io.rollcall.pem.PemException;
import io.rollcall.server.access.token.RemoteJwks.Downloader;
import io.rollcall.server.access.trust.LenientTrust;
import io.rollcall.server.base.config.HttpsHosts;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.tls.ServerTrust;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;

/**
 * The issuer of the service account tokens that a {@link KubernetesRule} accepts, and the location from which the
 * issuer's signing keys are fetched.
 */
record ClusterKeySource(Supplier<String> issuer, URI address, Downloader downloader) {
    private static final int MAX_PORT = 65_535;

    /**
     * Determines where to fetch the signing keys for a Kubernetes rule. Opens no connection.
     *
     * @throws IllegalArgumentException if the rule cannot work at this gateway; the message has the remedy
     */
    static ClusterKeySource of(KubernetesRule rule, LocalCluster local) {
        if (rule.issuer().isEmpty()) {
            LocalCluster.ApiServer api = local.apiServer();
            return new ClusterKeySource(api::issuer, api.keySet(), api);
        }
        return new ClusterKeySource(rule::issuer, url(rule.jwks()), Downloader.trusting(trust(rule.jwksCa())));
    }

    /** Like {@link #of}, for a stored rule, whose certificates an earlier release may have read leniently. */
    static ClusterKeySource ofStored(KubernetesRule rule, LocalCluster local) {
        try {
            return of(rule, local);
        } catch (IllegalArgumentException e) {
            if (rule.jwksCa().isEmpty()) {
                throw e;
            }
            byte[] pem = LenientTrust.certificates(rule.jwksCa().getBytes(StandardCharsets.UTF_8));
            ServerTrust trust = trust(new String(pem, StandardCharsets.UTF_8));
            return new ClusterKeySource(rule::issuer, url(rule.jwks()), Downloader.trusting(trust));
        }
    }

    private static URI url(String text) {
        String problem = "invalid JWKS URL in the Kubernetes rule (expected: an https URL without a user or password)";
        try {
            URI url = new URI(text);
            HttpsHosts.requireVerifiable(url);
            if ("https".equals(url.getScheme())
                    && url.getHost() != null
                    && url.getUserInfo() == null
                    && url.getPort() <= MAX_PORT) {
                return url;
            }
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(problem, e);
        }
        throw new IllegalArgumentException(problem);
    }

    private static ServerTrust trust(String pem) {
        String name = "the JWKS CA of the Kubernetes rule";
        if (pem.isEmpty()) {
            return ServerTrust.JVM_DEFAULT;
        }
        // Refuse a private key, because the rule is stored unencrypted, and users with the viewer role can read it.
        if (pem.contains("PRIVATE KEY")) {
            throw new IllegalArgumentException(name + " contains a private key; pass only the certificates");
        }
        try {
            return ServerTrust.in(name, Pem.certificates(pem.getBytes(StandardCharsets.UTF_8)));
        } catch (PemException e) {
            throw new IllegalArgumentException(name + " " + e.getMessage(), e);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(name + " cannot be used: " + e.getMessage(), e);
        }
    }
}
