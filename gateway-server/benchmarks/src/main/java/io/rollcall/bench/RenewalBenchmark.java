package io.rollcall.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import io.grpc.ManagedChannel;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.PemText;
import io.rollcall.join.JoinToken;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.tenant.state.MasterKey;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetLeaderRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Measures the gateway's CPU for a renewal, and for the new node connection that follows it. Like a real node, each
 * request opens a new connection with a full TLS handshake, and each node connection presents new credentials.
 */
final class RenewalBenchmark {
    private static final int NODES = 10_000;
    private static final int NODES_PER_ROUND = 500;
    private static final int RENEWALS_PER_HOUR = 2;
    private static final int WARM_UP_ROUNDS = 6;
    private static final String RENEWAL = "renewal";
    private static final String CONNECTION = "new node connection, with one call";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Build build;
    private final Path certs;
    private final Path scratch;
    private final SSLSocketFactory sockets;

    RenewalBenchmark(Build build, Path certs, Path scratch) throws GeneralSecurityException {
        this.build = build;
        this.certs = certs;
        this.scratch = scratch;
        sockets = PemFile.serverTrust("the gateway's CA", certs.resolve("gateway/ca.pem"))
                .sslContext()
                .getSocketFactory();
    }

    private interface NodeTask {
        void run(int node) throws Exception;
    }

    Table measure() throws Exception {
        String apiToken = UUID.randomUUID().toString();
        List<KeyPair> keys = Stream.generate(Keys::generate).limit(NODES).toList();
        try (ServerProcess gateway = start(apiToken)) {
            String bearer = "Authorization: Bearer " + apiToken + "\r\n";
            post(gateway.consolePort(), "/api/v1/namespaces", bearer, "{\"name\":\"managed\"}");
            JsonNode created = post(
                    gateway.consolePort(),
                    "/api/v1/namespaces/managed/join-tokens",
                    bearer,
                    "{\"node_ids\":\"0-" + NODES + "\",\"max_uses\":" + NODES + "}");
            JoinToken.Secret secret =
                    JoinToken.parse(created.path("token").asText()).secret().orElseThrow();

            long heapBefore = gateway.liveHeapBytes();
            double enrollment = cpuMicros(
                    gateway,
                    NODES,
                    node -> request(
                            gateway,
                            keys.get(node),
                            "join_token",
                            Map.of("id", secret.id(), "secret", secret.value())));
            long heap = gateway.liveHeapBytes() - heapBefore;

            Comparison cpu = new Comparison();
            for (int round = -WARM_UP_ROUNDS; round < Comparison.ROUNDS; round++) {
                double renewal = cpuMicros(gateway, NODES_PER_ROUND, node -> renew(gateway, node, keys.get(node)));
                double connection = cpuMicros(gateway, NODES_PER_ROUND, node -> connect(gateway, node));
                if (round >= 0) {
                    cpu.add(RENEWAL, renewal);
                    cpu.add(CONNECTION, connection);
                }
            }
            return table(cpu, enrollment, heap);
        }
    }

    private static Table table(Comparison cpu, double enrollment, long heap) {
        double perHour = NODES * RENEWALS_PER_HOUR * (cpu.median(RENEWAL) + cpu.median(CONNECTION)) / 1e6;
        return new Table("Renewals" + Comparison.TITLE_SUFFIX, "measurement", "result", "ratio (renewal / row)")
                .row("CPU per " + RENEWAL + ", µs", cpu.median(RENEWAL))
                .row("CPU per " + CONNECTION + ", µs", cpu.median(CONNECTION), cpu.ratio(RENEWAL, CONNECTION))
                .row("CPU per enrollment, from a cold start, µs", enrollment)
                .row("10,000 nodes with hourly credentials: CPU for both, s per hour", perHour)
                .row("10,000 nodes: heap of their enrollment, MiB", heap / (double) (1 << 20));
    }

    private ServerProcess start(String apiToken) throws IOException {
        Path masterKey = Files.writeString(
                Files.createTempFile(scratch, "master", ".key"), MasterKey.generate(new SecureRandom()));
        List<String> options = new ArrayList<>(Nodes.UNLIMITED_RATES);
        options.addAll(List.of(
                "--master-key=" + masterKey,
                "--tls-ca=" + certs.resolve("gateway/ca.pem"),
                "--public-addresses=localhost",
                "--enroll-port=0",
                "--admin-token-sha256=" + Hashing.sha256().hashString(apiToken, StandardCharsets.UTF_8)));
        return ServerProcess.gateway(build, certs, scratch.resolve("data"), options);
    }

    /** Runs the task for one node after another, and returns the gateway's CPU time per node. */
    private static double cpuMicros(ServerProcess gateway, int nodes, NodeTask task) throws Exception {
        long before = gateway.cpuMicros();
        for (int node = 0; node < nodes; node++) {
            task.run(node);
        }
        return (gateway.cpuMicros() - before) / (double) nodes;
    }

    private void renew(ServerProcess gateway, int node, KeyPair key) throws IOException, JOSEException {
        JsonNode reply = request(gateway, key, "identity", "node/" + node);
        Path directory = Files.createDirectories(scratch.resolve("node-" + node));
        Files.writeString(directory.resolve("key.pem"), PemText.of(key.getPrivate()));
        Files.writeString(
                directory.resolve("cert.pem"), reply.path("certificate").asText());
        Files.writeString(directory.resolve("token.jwt"), reply.path("token").asText());
    }

    private void connect(ServerProcess gateway, int node) throws IOException, InterruptedException {
        ManagedChannel channel = Channels.open(scratch.resolve("node-" + node), certs, gateway.port());
        try {
            Nodes.await(GatewayServiceGrpc.newFutureStub(channel).getLeader(GetLeaderRequest.getDefaultInstance()));
        } finally {
            channel.shutdown().awaitTermination(10, TimeUnit.SECONDS);
        }
    }

    private JsonNode request(ServerProcess gateway, KeyPair key, String proof, Object value)
            throws IOException, JOSEException {
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .type(new JOSEObjectType("rollcall-enroll+jwt"))
                .jwk(new ECKey.Builder(Curve.P_256, (ECPublicKey) key.getPublic()).build())
                .build();
        JWSObject request = new JWSObject(
                header,
                new Payload(Map.of(
                        "aud",
                        "rollcall-enrollment",
                        "namespace",
                        "managed",
                        "iat",
                        Instant.now().getEpochSecond(),
                        proof,
                        value)));
        request.sign(new ECDSASigner((ECPrivateKey) key.getPrivate()));
        return post(gateway.enrollPort(), "/v1/enroll", "", request.serialize());
    }

    /** Uses HTTP/1.0 on a socket, because the JDK's HTTP clients would reuse connections and TLS sessions. */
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
            return JSON.readTree(response.substring(response.indexOf("\r\n\r\n")));
        }
    }
}
