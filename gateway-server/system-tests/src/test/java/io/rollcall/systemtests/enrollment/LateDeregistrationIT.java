package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.ClientResources;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.testing.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests an enrolled member whose client is closed while the gateway's node port is unreachable (B4). */
@Tag("e2e")
class LateDeregistrationIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION =
            new GatewayExtension(builder -> builder.enrollment().options("--node-timeout=1h"));

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final ClientResources resources = new ClientResources();

    @TempDir
    private Path dir;

    @Test
    void b4_theCredentials_areRenewedUntilTheNodeHasDeregistered() throws Exception {
        Path credentials = dir.resolve("credentials");
        try (Relay relay = new Relay(gateway.port())) {
            closeDuringAnOutage(relay, credentials);
            Path issued = EnrolledFiles.current(credentials);
            EnrolledFiles.makeDue(credentials);
            await("a renewal").until(() -> !EnrolledFiles.current(credentials).equals(issued));

            relay.redirect(gateway.port());

            resources.awaitAllReleased();
        }
        try (GatewayClient observer = GatewayClient.builder()
                .credentials(NodeCredentials.fromDirectory(credentials))
                .build()) {
            assertThat(observer.stats().totalNodes()).isZero();
        }
    }

    @Test
    void b4_deletingTheCredentials_endsTheAttempts() throws Exception {
        Path credentials = dir.resolve("credentials");
        try (Relay relay = new Relay(gateway.port())) {
            closeDuringAnOutage(relay, credentials);
            assertThat(ClientResources.threads()).contains("rollcall-deregister-1");

            Files.move(credentials, dir.resolve("deleted"));

            resources.awaitAllReleased();
            assertThat(credentials).doesNotExist();
        }
    }

    private void closeDuringAnOutage(Relay relay, Path credentials) throws Exception {
        EnrollingGateway admin = new EnrollingGateway(gateway);
        String namespace = admin.newNamespace(
                NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofSeconds(30)));
        try (GatewayClient client = GatewayClient.builder()
                .enroll(admin.token(namespace, 1).format(), credentials)
                .target(relay.target())
                .build()) {
            client.join(NodeDescription.of("127.0.0.2", 5000)).start(_ -> {});
            relay.redirect(TestPorts.reserve());
        }
    }
}
