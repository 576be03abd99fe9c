package io.rollcall.systemtests.harness;

import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.Member;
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

/** Asks for targets as Prometheus does, on one connection, with credentials of the test's choosing. */
public final class TargetsClient {
    private static final char[] PASSWORD = "in-memory".toCharArray();

    private final String address;
    private final @Nullable String token;
    private final HttpClient http;

    /** @param token null: none is sent */
    public TargetsClient(RunningGateway gateway, @Nullable Credential credential, @Nullable String token)
            throws IOException, GeneralSecurityException {
        this.address = gateway.discovery() + "/sd/v1/targets";
        this.token = token;
        this.http = HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(
                        gateway.certs().dir().resolve("gateway/ca.pem"),
                        credential == null ? new KeyManager[0] : keys(credential)))
                .build();
    }

    public TargetsClient(RunningGateway gateway, Member member) throws IOException, GeneralSecurityException {
        this(gateway, member.credential(), member.token());
    }

    private static KeyManager[] keys(Credential credential) throws IOException, GeneralSecurityException {
        KeyStore own = KeyStore.getInstance("JKS"); // PKCS12 takes 10,000 rounds
        own.load(null, null);
        own.setKeyEntry("own", credential.key(), PASSWORD, new Certificate[] {credential.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(own, PASSWORD);
        return keys.getKeyManagers();
    }

    /**
     * @param query with its question mark, or nothing
     * @throws IOException if there is no connection
     */
    public HttpResponse<String> get(String query) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(address + query)).timeout(Duration.ofSeconds(20));
        if (token != null) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Whether it gets no list: by an answer, or for want of a connection. */
    public boolean isRefused() throws InterruptedException {
        try {
            return get("").statusCode() == 401;
        } catch (IOException disconnected) {
            return true;
        }
    }
}
