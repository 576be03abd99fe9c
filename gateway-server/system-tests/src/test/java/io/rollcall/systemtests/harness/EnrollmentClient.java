package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.PemText;
import io.rollcall.protocol.JoinToken;
import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Speaks the enrollment protocol with one key, independently of Rollcall's clients. Never retries. */
public final class EnrollmentClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** One HTTP client per CA, so that the keys of a test share connections and threads. */
    private static final Map<Path, HttpClient> HTTP = new ConcurrentHashMap<>();

    private final KeyPair key;
    private final String namespace;
    private String name;

    public EnrollmentClient(String namespace) {
        this(namespace, Keys.generate());
    }

    public EnrollmentClient(String namespace, KeyPair key) {
        this.namespace = namespace;
        this.key = key;
    }

    /** Returns a client that uses the same key in another namespace. */
    public EnrollmentClient in(String other) {
        return new EnrollmentClient(other, key);
    }

    /** Adds a machine name to all further requests. */
    public EnrollmentClient named(String machineName) {
        name = machineName;
        return this;
    }

    /** A response of the enrollment port. */
    public record Reply(int status, JsonNode body, KeyPair key) {
        /** Returns the error code, or an empty string if the request succeeded. */
        public String error() {
            return body.path("error").asString();
        }

        public String message() {
            return body.path("message").asString();
        }

        /** Returns a field of a successful reply, and fails if the request was refused. */
        public String field(String name) {
            assertThat(status).as("the status of %s", message()).isEqualTo(200);
            return body.get(name).asString();
        }

        public String identity() {
            return field("identity");
        }

        public X509Certificate certificate() throws GeneralSecurityException {
            return PemText.certificate(field("certificate"));
        }

        public MemberChannel connect(RunningGateway gateway) throws IOException, GeneralSecurityException {
            return new MemberChannel(gateway, new Credential(key.getPrivate(), certificate()), field("token"));
        }
    }

    public String fingerprint() {
        return KeyFingerprint.of(key.getPublic());
    }

    public Reply enroll(RunningGateway gateway, JoinToken token) throws IOException, InterruptedException {
        JoinToken.Secret secret = token.secret().orElseThrow();
        return send(gateway, "join_token", Map.of("id", secret.id(), "secret", secret.value()));
    }

    /** Enrolls like a directory that has had this identity before. */
    public Reply enrollAs(RunningGateway gateway, JoinToken token, Object identity)
            throws IOException, InterruptedException {
        JoinToken.Secret secret = token.secret().orElseThrow();
        return send(gateway, "join_token", Map.of("id", secret.id(), "secret", secret.value(), "identity", identity));
    }

    public Reply renew(RunningGateway gateway, String identity) throws IOException, InterruptedException {
        return send(gateway, "identity", identity);
    }

    /** Sends a request with this proof, dated by the gateway's own clock if a test can move that clock. */
    public Reply send(RunningGateway gateway, String proof, Object value) throws IOException, InterruptedException {
        Instant now = gateway instanceof InProcessGateway local ? local.clock().instant() : Instant.now();
        return post(gateway, sign(proof, value, now));
    }

    public String sign(String proof, Object value, Instant issuedAt) {
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .type(new JOSEObjectType("rollcall-enroll+jwt"))
                .jwk(new ECKey.Builder(Curve.P_256, (ECPublicKey) key.getPublic()).build())
                .build();
        Map<String, Object> claims = new HashMap<>(Map.of(
                "aud", "rollcall-enrollment", "namespace", namespace, "iat", issuedAt.getEpochSecond(), proof, value));
        if (name != null) {
            claims.put("name", name);
        }
        JWSObject request = new JWSObject(header, new Payload(claims));
        try {
            request.sign(new ECDSASigner((ECPrivateKey) key.getPrivate()));
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
        return request.serialize();
    }

    public Reply post(RunningGateway gateway, String body) throws IOException, InterruptedException {
        HttpResponse<String> response =
                request(gateway, "/v1/enroll", builder -> builder.POST(HttpRequest.BodyPublishers.ofString(body)));
        boolean isJson =
                response.headers().firstValue("Content-Type").orElse("").contains("json");
        return new Reply(
                response.statusCode(),
                isJson
                        ? JSON.readTree(response.body())
                        : JSON.createObjectNode().put("message", response.body()),
                key);
    }

    /** Sends any request to the enrollment port. */
    public static HttpResponse<String> request(
            RunningGateway gateway, String path, UnaryOperator<HttpRequest.Builder> method)
            throws IOException, InterruptedException {
        HttpClient http = HTTP.computeIfAbsent(gateway.certs().dir(), dir -> client(dir.resolve("gateway/ca.pem")));
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://" + gateway.enrollAddress() + path))
                .timeout(Duration.ofSeconds(60));
        return http.send(method.apply(request).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpClient client(Path ca) {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(
                    null,
                    new TrustManager[] {ServerTrust.trustManager(List.of(PemText.certificate(Files.readString(ca))))},
                    null);
            return HttpClient.newBuilder().sslContext(tls).build();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
