package io.rollcall.demo;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Asks one gateway about itself, through the administration API. */
final class AdminApi {
    private final HttpClient client;
    private final HttpRequest request;

    AdminApi(Path adminFile) throws IOException {
        JsonNode admin = JsonMapper.shared().readTree(Files.readString(adminFile));
        client = HttpClient.newBuilder()
                .sslContext(trusting(admin.path("ca").asString()))
                .build();
        request = HttpRequest.newBuilder(URI.create(admin.path("url").asString() + "/api/v1/gateways"))
                .header("Authorization", "Bearer " + admin.path("token").asString())
                .timeout(Duration.ofSeconds(5))
                .build();
    }

    private static SSLContext trusting(String ca) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            InputStream pem = new ByteArrayInputStream(ca.getBytes(StandardCharsets.US_ASCII));
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use the CA in admin.json: " + e.getMessage(), e);
        }
    }

    int ownedNamespaces() throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(request.uri() + " has responded with " + response.statusCode());
        }
        return JsonMapper.shared()
                .readTree(response.body())
                .path("gateways")
                .valueStream()
                .filter(gateway -> gateway.path("is_self").asBoolean())
                .mapToInt(gateway -> gateway.path("owned_namespaces").asInt())
                .sum();
    }
}
