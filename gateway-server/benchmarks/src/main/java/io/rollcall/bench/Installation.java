package io.rollcall.bench;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.PemText;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.access.cert.PemFile;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A gateway that {@code rollcall-gateway init} has configured, with default settings and managed namespaces. The
 * benchmark's nodes have IDs that are unique across all of these namespaces.
 */
final class Installation {

    private final Build build;
    private final Path dir;
    private final SSLSocketFactory sockets;
    private final int nodePort = ServerProcess.freePort();
    private final int consolePort = ServerProcess.freePort();
    private final int enrollPort = ServerProcess.freePort();
    private final List<KeyPair> keys = new ArrayList<>();
    private final String apiToken;

    Installation(Build build, Path scratch) throws Exception {
        this.build = build;
        dir = scratch.resolve(build.name());
        build.run(
                "rollcall-gateway",
                "init",
                "--dns-name=localhost",
                "--dir=" + dir.resolve("gateway"),
                "--data-dir=" + dir.resolve("data"));
        Files.writeString(adminFile(), Files.readString(adminFile()).replace(":8443", ":" + consolePort));
        apiToken =
                JsonMapper.shared().readTree(adminFile().toFile()).path("token").asString("");
        sockets = PemFile.serverTrust("the gateway's CA", dir.resolve("gateway/ca.pem"))
                .sslContext()
                .getSocketFactory();
    }

    Path adminFile() {
        return dir.resolve("gateway/admin.json");
    }

    ServerProcess start(List<String> more) throws IOException {
        List<String> options = new ArrayList<>(more);
        options.addAll(List.of(
                "--host=localhost",
                "--port=" + nodePort,
                "--console-port=" + consolePort,
                "--enroll-port=" + enrollPort));
        return ServerProcess.gateway(build, dir.resolve("gateway"), dir.resolve("data"), options);
    }

    /**
     * Starts the gateway on a fresh copy of its data directory, so that no session from one round of the benchmark
     * remains in the next. The gateway must not be running.
     */
    ServerProcess startFromCopy() throws IOException {
        return start(List.of("--data-dir=" + PrefilledStore.copy(dir.resolve("data"), dir)));
    }

    private JsonNode administer(String path, Map<String, ?> body) throws IOException {
        return post(
                consolePort,
                "/api/v1" + path,
                "Authorization: Bearer " + apiToken + "\r\n",
                JsonMapper.shared().writeValueAsString(body));
    }

    void createNamespace(String name) throws IOException {
        administer("/namespaces", Map.of("name", name));
    }

    String createToken(String namespace, int nodes) throws IOException {
        Map<String, ?> body = Map.of("node_ids", (keys.size() + 1) + "-" + (keys.size() + nodes), "max_uses", nodes);
        return administer("/namespaces/" + namespace + "/join-tokens", body)
                .path("token")
                .asString("");
    }

    /**
     * Enrolls the given number of nodes in a namespace. Node IDs start at 1, and continue from one call to the next.
     */
    void enroll(String namespace, int nodes) throws IOException, JOSEException {
        JoinToken.Secret secret =
                JoinToken.parse(createToken(namespace, nodes)).secret().orElseThrow();
        for (int count = 0; count < nodes; count++) {
            KeyPair key = Keys.generate();
            keys.add(key);
            JsonNode reply = request(namespace, key, "join_token", Map.of("id", secret.id(), "secret", secret.value()));
            Path directory = Files.createDirectories(credentials(keys.size()));
            Files.writeString(directory.resolve("key.pem"), PemText.of(key.getPrivate()));
            Files.writeString(
                    directory.resolve("cert.pem"), reply.path("certificate").asString(""));
            Files.writeString(
                    directory.resolve("token.jwt"), reply.path("token").asString(""));
        }
    }

    void renew(String namespace, int node) throws IOException, JOSEException {
        request(namespace, keys.get(node - 1), "identity", "node/" + node);
    }

    Path credentials(int node) {
        return dir.resolve("node-" + node);
    }

    Nodes connect() throws IOException {
        return new Nodes(keys.size(), node -> Channels.open(credentials(node), dir, nodePort));
    }

    private JsonNode request(String namespace, KeyPair key, String proof, Object value)
            throws IOException, JOSEException {
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .type(new JOSEObjectType("rollcall-enroll+jwt"))
                .jwk(new ECKey.Builder(Curve.P_256, (ECPublicKey) key.getPublic()).build())
                .build();
        long now = Instant.now().getEpochSecond();
        Map<String, Object> claims =
                Map.of("aud", "rollcall-enrollment", "namespace", namespace, "iat", now, proof, value);
        JWSObject request = new JWSObject(header, new Payload(claims));
        request.sign(new ECDSASigner((ECPrivateKey) key.getPrivate()));
        return post(enrollPort, "/v1/enroll", "", request.serialize());
    }

    /**
     * Sends an HTTPS POST request on a new connection, so that the measured cost of a renewal includes a full TLS
     * handshake. This method writes HTTP/1.0 to a socket, because the JDK's HTTP clients would reuse connections and
     * TLS sessions.
     */
    private JsonNode post(int port, String path, String headers, String body) throws IOException {
        try (SSLSocket socket = (SSLSocket) sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setTcpNoDelay(true);
            socket.getOutputStream()
                    .write(("POST " + path + " HTTP/1.0\r\nContent-Type: application/json\r\n" + headers
                                    + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            SSLSessionContext sessions = socket.getSession().getSessionContext();
            Collections.list(sessions.getIds()).stream()
                    .map(sessions::getSession)
                    .filter(Objects::nonNull)
                    .forEach(SSLSession::invalidate);
            if (!response.startsWith("HTTP/1.1 20")) {
                throw new IOException(path + " failed: " + response);
            }
            return JsonMapper.shared().readTree(response.substring(response.indexOf("\r\n\r\n")));
        }
    }
}
