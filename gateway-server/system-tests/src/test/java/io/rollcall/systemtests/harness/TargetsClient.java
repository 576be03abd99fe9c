package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.issuer.Credential;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A client for the gateway's Prometheus HTTP service discovery (http_sd) endpoint. The client reuses one connection,
 * and authenticates with credentials that the test chooses.
 */
public final class TargetsClient {
    private static final char[] PASSWORD = "in-memory".toCharArray();

    private final String url;
    private final @Nullable String token;
    private final HttpClient http;

    /** Creates a client with the given certificate and token. If either is null, it is not sent. */
    public TargetsClient(RunningGateway gateway, @Nullable Credential credential, @Nullable String token)
            throws IOException, GeneralSecurityException {
        this(gateway, gateway.httpSdUrl(), credential, token);
    }

    /** Creates a client that connects to another URL than the gateway's own, such as that of a load balancer. */
    public TargetsClient(
            RunningGateway gateway, String baseUrl, @Nullable Credential credential, @Nullable String token)
            throws IOException, GeneralSecurityException {
        this.url = baseUrl + "/sd/v1/targets";
        this.token = token;
        this.http = HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(
                        gateway.certs().dir().resolve("gateway/ca.pem"),
                        credential == null ? new KeyManager[0] : keys(credential)))
                .build();
    }

    public TargetsClient(RunningGateway gateway, DevCredentials credentials)
            throws IOException, GeneralSecurityException {
        this(gateway, credentials.credential(), credentials.token());
    }

    private static KeyManager[] keys(Credential credential) throws IOException, GeneralSecurityException {
        // Use JKS because it is faster than PKCS12, which runs 10,000 hash iterations to protect the key.
        KeyStore keyStore = KeyStore.getInstance("JKS");
        keyStore.load(null, null);
        keyStore.setKeyEntry("own", credential.key(), PASSWORD, new Certificate[] {credential.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(keyStore, PASSWORD);
        return keys.getKeyManagers();
    }

    /**
     * Requests the target list.
     *
     * @param query the query string including its question mark, or an empty string
     * @throws IOException if the connection fails
     */
    public HttpResponse<String> get(String query) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + query)).timeout(Duration.ofSeconds(20));
        if (token != null) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Returns whether the gateway refuses this client, either with status 401 or by failing the connection. */
    public boolean isRefused() throws InterruptedException {
        try {
            return get("").statusCode() == 401;
        } catch (IOException disconnected) {
            return true;
        }
    }
}
