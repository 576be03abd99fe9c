package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.KeyStoreCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.ExternalMaven;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Keycloak;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Follows the guide for an issuer's ordinary tokens, with a real Keycloak and key stores from an intermediate CA. */
@Tag("long")
class KeycloakTokensIT {
    private static final char[] PASSWORD = "changeit".toCharArray();
    private static final int TOKEN_SECONDS = 10;

    /** A service account's client, whose only addition is the audience mapper. */
    private static final String CLIENT = """
            {"clientId": "%s", "secret": "test", "serviceAccountsEnabled": true, "standardFlowEnabled": false,
             "protocolMappers": [{"name": "rollcall", "protocol": "openid-connect", "protocolMapper": "oidc-audience-mapper",
               "config": {"included.custom.audience": "rollcall-gateway", "access.token.claim": "true"}}]}
            """;

    @TempDir
    private Path dir;

    private final CertificateAuthority root =
            CertificateAuthority.selfSigned(CertificateSpec.authority("CN=root").asAuthority(1), Clock.systemUTC());
    private final CertificateAuthority intermediate =
            new CertificateAuthority(root.certificate(CertificateSpec.authority("CN=orders")), Clock.systemUTC());
    private final int port = TestPorts.reserve();
    private final String issuer = "https://localhost:" + port + "/realms/office";
    private final List<Throwable> outages = new CopyOnWriteArrayList<>();

    @Test
    void threeNodes_withOneKeycloakClient_formACluster_andOutliveTheirTokens() throws Exception {
        Path ca = Files.writeString(dir.resolve("root.pem"), root.credential().certificatePem());
        String realm =
                """
                {"realm": "office", "enabled": true, "accessTokenLifespan": %d, "clients": [%s, %s]}
                """.formatted(TOKEN_SECONDS, CLIENT.formatted("orders-service"), CLIENT.formatted("billing-service"));
        try (ChildProcess keycloak =
                Keycloak.start(dir, port, root.certificate(CertificateSpec.server("CN=login")), realm)) {
            try {
                Keycloak.awaitReady(keycloak, ca, URI.create(issuer + "/.well-known/openid-configuration"));
                try (InProcessGateway gateway = startGateway(ca)) {
                    runCluster(
                            gateway,
                            HttpClient.newBuilder()
                                    .sslContext(ConsoleHttp.trusting(ca))
                                    .build());
                }
            } finally {
                keycloak.terminate();
            }
        }
    }

    private InProcessGateway startGateway(Path ca) throws IOException {
        String guide = Files.readString(Checkout.path("docs/guides/identity.md"));
        String section = ExternalMaven.find(Pattern.compile("(?s)```yaml keycloak\nnamespaces:\n(.*?)```"), guide)
                .group(1);
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.of("alpha", 1, 1));
        Files.writeString(
                certs.configuration(),
                section.replace("https://login.example.org/realms/office", issuer)
                                .replace("orders/ca.pem", ca.toString())
                        + "    jwks-ca: " + ca + "\n",
                StandardOpenOption.APPEND);
        return GatewayBuilder.in(dir).certs(certs).start();
    }

    private void runCluster(InProcessGateway gateway, HttpClient http) throws Exception {
        Set<String> tokens = ConcurrentHashMap.newKeySet();
        Callable<String> supplier = () -> {
            String token = token(http, "orders-service");
            tokens.add(token);
            return token;
        };
        try (GatewayClient first = client(gateway, 1, supplier);
                GatewayClient second = client(gateway, 2, supplier);
                GatewayClient third = client(gateway, 3, supplier);
                GatewayClient foreign = client(gateway, 4, () -> token(http, "billing-service"))) {
            List<Boolean> grants = new ArrayList<>();
            List<ClusterMember> members = new ArrayList<>();
            for (GatewayClient client : List.of(first, second, third)) {
                ClusterMember member =
                        client.join(NodeDescription.of("127.0.0.1", 5001 + members.size()), new SessionListener() {
                            @Override
                            public void outage(GatewayException cause) {
                                outages.add(cause);
                            }
                        });
                member.start(start -> grants.add(start.bootstrap()));
                members.add(member);
            }
            assertThat(grants).containsExactly(true, false, false);
            assertThat(callerSeenBy(first, second)).hasValue(2);
            assertThatThrownBy(foreign::nodes)
                    .hasMessageContaining("claim azp")
                    .hasMessageNotContaining("orders-service");

            // Each node obtains two tokens per lifetime. The gateway accepts a token for a minute after its expiry.
            int enough = 3 * 2 * (60 + 3 * TOKEN_SECONDS) / TOKEN_SECONDS;
            Awaitility.await().atMost(Duration.ofMinutes(5)).until(() -> tokens.size() > enough);

            assertThat(outages).isEmpty();
            assertThat(third.nodes().nodes()).hasSize(3);
            assertThat(members)
                    .allSatisfy(member -> assertThat(member.view().orElseThrow().readyMembers())
                            .hasSize(3));
        }
    }

    private static OptionalInt callerSeenBy(GatewayClient server, GatewayClient caller) throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var listener = (SSLServerSocket)
                        server.peerTls().sslContext().getServerSocketFactory().createServerSocket(0, 1, loopback);
                var outgoing = (SSLSocket) caller.peerTls()
                        .onlyNode(1)
                        .sslContext()
                        .getSocketFactory()
                        .createSocket(loopback, listener.getLocalPort())) {
            listener.setNeedClientAuth(true);
            CompletableFuture<?> handshake = CompletableFuture.runAsync(outgoing::getSession);
            try (var incoming = (SSLSocket) listener.accept()) {
                OptionalInt id = server.peerTls().nodeId(incoming.getSession());
                handshake.join();
                return id;
            }
        }
    }

    private GatewayClient client(InProcessGateway gateway, int id, Callable<String> supplier) throws Exception {
        Credential node =
                intermediate.certificate(CertificateSpec.client("CN=node", "spiffe://rollcall.dev/ns/orders/node/" + id)
                        .asPeer("orders", id));
        KeyStore keys = KeyStore.getInstance("PKCS12");
        keys.load(null, null);
        keys.setKeyEntry(
                "node", node.key(), PASSWORD, new X509Certificate[] {node.certificate(), intermediate.authority()});
        KeyStore peers = KeyStore.getInstance("PKCS12");
        peers.load(null, null);
        peers.setCertificateEntry("root", root.authority());
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(
                        KeyStoreCredentials.of(keys, PASSWORD, gateway.certs().gatewayCa())
                                .withPeerCas(peers))
                .tokenSupplier(supplier)
                .build();
    }

    private String token(HttpClient http, String clientId) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(issuer + "/protocol/openid-connect/token"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "grant_type=client_credentials&client_secret=test&client_id=" + clientId))
                .build();
        return new ObjectMapper()
                .readTree(
                        http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .required("access_token")
                .asString();
    }
}
