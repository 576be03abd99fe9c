package io.rollcall.server.tenant.kubernetes;

import com.google.common.collect.Maps;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.access.https.BoundedHttpClient;
import io.rollcall.server.access.token.RemoteJwks.Downloader;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The Kubernetes cluster in which the gateway runs, if any. Kubernetes allows every service account to read the name
 * and the public keys of its token issuer, so the gateway needs no RBAC role for that.
 *
 * @param environment the environment variables, in which the kubelet names the API server
 * @param serviceAccount the directory with the gateway's own token and the API server's CA
 */
public record LocalCluster(Map<String, String> environment, Path serviceAccount) {
    private static final String HOST = "KUBERNETES_SERVICE_HOST";
    private static final String PORT = "KUBERNETES_SERVICE_PORT";
    private static final Pattern BEARER_TOKEN = Pattern.compile("[A-Za-z0-9._~+/=-]+"); // RFC 6750 §2.1

    public LocalCluster {
        environment = Map.copyOf(Maps.filterKeys(environment, name -> name.equals(HOST) || name.equals(PORT)));
    }

    public static LocalCluster ofThisProcess() {
        return new LocalCluster(System.getenv(), Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));
    }

    /** @throws IllegalArgumentException if the gateway has no access to an API server; the message has the remedy */
    ApiServer apiServer() {
        String host = environment.getOrDefault(HOST, "");
        if (host.isEmpty()) {
            throw new IllegalArgumentException("the gateway does not run in Kubernetes (" + HOST + " is not set), so"
                    + " the Kubernetes rule needs the issuer and the JWKS URL of the pods' cluster");
        }
        if (!Files.isReadable(serviceAccount.resolve("token"))) {
            throw new IllegalArgumentException("the gateway has no service account token in " + serviceAccount
                    + "; mount it (in the Helm chart, set enrollment.localPods), or give the Kubernetes rule an issuer"
                    + " and a JWKS URL");
        }
        String authority = (host.contains(":") ? "[" + host + "]" : host) + ":" + environment.getOrDefault(PORT, "443");
        return new ApiServer(URI.create("https://" + authority));
    }

    /**
     * A client for the Kubernetes API server, which fetches the name of the cluster's token issuer and the issuer's
     * signing keys. Thread-safe.
     */
    final class ApiServer implements Downloader {
        private final URI base;
        private volatile String issuer = "";

        private ApiServer(URI base) {
            this.base = base;
        }

        /**
         * Returns the key set's address at the API server. The {@code jwks_uri} in the discovery document is not used,
         * because it may name another host, which must not receive the gateway's token.
         */
        URI keySet() {
            return base.resolve("/openid/v1/jwks");
        }

        /** Returns the issuer, which is known as soon as the keys have been fetched once. */
        String issuer() {
            return issuer;
        }

        /**
         * Downloads the signing keys from {@link #keySet}, ignoring the given URL, and also updates the issuer's name.
         * The gateway's service account token and the API server's CA are read from their files for each download,
         * because the kubelet replaces those files.
         */
        @Override
        public String download(URL ignored) throws IOException {
            BoundedHttpClient client = new BoundedHttpClient(
                    PemFile.serverTrust("the API server's CA", serviceAccount.resolve("ca.crt")), "jwks-ca");
            // Accept any media type, because the API server serves the discovery document and the key set as different
            // types.
            Map<String, String> headers = Map.of("Authorization", "Bearer " + ownToken(), "Accept", "*/*");
            URL discovery = base.resolve("/.well-known/openid-configuration").toURL();
            issuer = parseIssuer(client.get(discovery, headers));
            return client.get(keySet().toURL(), headers);
        }
    }

    private String ownToken() throws IOException {
        Path file = serviceAccount.resolve("token");
        String token = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        // Validate the token before it is put into a header. The HTTP client's exception for an invalid header could
        // quote the header's value, and so reveal the token.
        if (!BEARER_TOKEN.matcher(token).matches()) {
            throw new IOException(file + " does not contain a token");
        }
        return token;
    }

    private static String parseIssuer(String discovery) throws IOException {
        try {
            if (JSONObjectUtils.parse(discovery).get("issuer") instanceof String issuer) {
                return issuer;
            }
        } catch (ParseException e) {
            throw new IOException("the API server's discovery document is not a JSON object", e);
        }
        throw new IOException("the API server's discovery document has no issuer");
    }
}
