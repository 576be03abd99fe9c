package io.rollcall.server.access.transport;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.testing.EchoService;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.HeartbeatRequest;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class for tests that call the gRPC endpoint over real sockets and TLS. It sets up two namespaces, alpha and
 * beta, each with a node 3.
 */
public abstract class EndpointTestBase {
    static final Instant NOW = Instant.now();
    public static final HeartbeatRequest HEARTBEAT =
            HeartbeatRequest.newBuilder().setNodeId(3).build();

    static DevCerts certs;
    static DevNamespace alpha;
    static DevNamespace beta;
    /** Node 3 of the namespace alpha. */
    public static DevCredentials node;

    final TestClock clock = new TestClock(NOW);
    public final EchoService echo = new EchoService();
    public TestNodePort endpoint;

    @BeforeAll
    static void issueCertificates(@TempDir Path directory) {
        certs = DevCerts.in(directory, new TestClock(NOW));
        certs.issue(NodeRange.of("alpha", 3, 3), NodeRange.of("beta", 3, 3));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        node = alpha.node(3);
    }

    @BeforeEach
    void startEndpoint() {
        endpoint = new TestNodePort(certs, clock, echo);
    }

    @AfterEach
    void stopEndpoint() {
        endpoint.close();
    }

    public static StatusRuntimeException catchRefusal(Runnable call) {
        return catchThrowableOfType(StatusRuntimeException.class, call::run);
    }

    public static void assertRefused(Refusal expected, Runnable call) {
        StatusRuntimeException refused = catchRefusal(call);
        assertThat(refused).as("the call must be refused").isNotNull();
        assertThat(TestNodePort.reason(refused)).as(refused.getMessage()).isEqualTo(expected.name());
        assertThat(refused.getStatus().getCode()).isEqualTo(RefusalStatus.code(expected));
    }

    /** Waits for the reason of a failed handshake, because the client sees only UNAVAILABLE. */
    static void awaitHandshakeFailure(TestNodePort port, String reasonPattern) {
        await().untilAsserted(() -> assertThat(port.listener.events())
                .anyMatch(event -> event.matches("handshake (" + reasonPattern + ")[ :].*")));
    }
}
