package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what administrators see when requests have the wrong time. {@link WrongClockIT} uses the real clients. */
@Tag("e2e")
class ClockSkewIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION =
            new GatewayExtension(builder -> builder.enrollment().options(AdminCli.TOKEN_OPTION));

    private static final Duration LIFETIME = Duration.ofMinutes(10);

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway admin = new EnrollingGateway(gateway);
    private final AdminCli cli = AdminCli.at(gateway);
    private String namespace;
    private EnrollmentClient key;
    private EnrollmentClient.Reply credentials;

    @BeforeEach
    void enroll() throws Exception {
        namespace = admin.newNamespace(NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, LIFETIME));
        key = new EnrollmentClient(namespace);
        credentials = key.enroll(gateway, admin.token(namespace, 1));
    }

    @ParameterizedTest
    @CsvSource({"10, ahead of", "-10, behind"})
    void aWorkingNode_isReported_untilItRenews(int minutes, String direction) throws Exception {
        refuse(key, "identity", "node/1", minutes);
        try (MemberChannel node = credentials.connect(gateway)) {
            NodeCalls.register(node, 1, 1);
            assertThat(status()).contains("clock skew keeps node 1", direction, "NTP");

            key.renew(gateway, "node/1").identity();
            assertThat(status()).doesNotContain("clock");
        }
    }

    @Test
    void anExpiry_isBlamedOnTheClock_onlyForTheNodeWhoseClockWasRefused() throws Exception {
        EnrollmentClient.Reply other = new EnrollmentClient(namespace).enroll(gateway, admin.token(namespace, 1));
        try (MemberChannel first = credentials.connect(gateway);
                MemberChannel second = other.connect(gateway)) {
            gateway.clock().stepWallClock(LIFETIME.minusMinutes(2));
            NodeCalls.register(first, 1, 1);
            NodeCalls.register(second, 2, 1);
            refuse(key, "identity", "node/1", 10);
            gateway.elapse(Duration.ofMinutes(3));
            assertThatThrownBy(() -> NodeCalls.heartbeat(first, 1, 1)).isInstanceOf(StatusRuntimeException.class);
            assertThatThrownBy(() -> NodeCalls.heartbeat(second, 2, 1)).isInstanceOf(StatusRuntimeException.class);
        }

        await().untilAsserted(() -> assertThat(status())
                .containsPattern("(?i)node 1.*expired, because of clock skew")
                .containsPattern("(?i)node 2.*expired(?!, because)")
                .doesNotContain("enrollment port"));
        ConsoleHttp console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        assertThat(console.page("/namespaces/" + namespace + "/nodes/1")).contains("NTP");
        assertThat(console.page("/namespaces/" + namespace + "/nodes/2"))
                .contains("rollcall enroll --keep")
                .doesNotContain("NTP");
    }

    @Test
    void i1_onlyTheNodesOwnKey_raisesTheWarning_andOnlyUntilItIsRevoked() throws Exception {
        refuse(new EnrollmentClient(namespace), "identity", "node/1", 10);
        refuse(key.in("missing"), "identity", "node/1", 10);
        assertThat(status()).doesNotContain("clock");

        refuse(key, "identity", "node/1", 10);
        assertThat(status()).contains("clock skew");

        admin.revoke(namespace, IdentityName.node(1));
        refuse(key, "identity", "node/1", 10);
        await().untilAsserted(() -> assertThat(status()).doesNotContain("clock"));
    }

    @Test
    void aJoinToken_showsTheRefusal_andStaysUsable() throws Exception {
        JoinToken token = admin.token(namespace, 1);
        JoinToken.Secret secret = token.secret().orElseThrow();
        EnrollmentClient newcomer = new EnrollmentClient(namespace);
        ConsoleHttp console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        String page = "/connect?namespace=" + namespace + "&token=" + secret.id();

        refuse(newcomer, "join_token", Map.of("id", secret.id(), "secret", "wrong"), -10);
        assertThat(console.page(page)).doesNotContain("NTP");
        refuse(newcomer, "join_token", Map.of("id", secret.id(), "secret", secret.value()), -10);
        assertThat(console.page(page)).contains("NTP");
        assertThat(newcomer.enroll(gateway, token).identity()).isEqualTo("node/2");
    }

    private void refuse(EnrollmentClient sender, String proof, Object value, int minutes) throws Exception {
        Instant time = gateway.clock().instant().plus(Duration.ofMinutes(minutes));
        assertThat(sender.post(gateway, sender.sign(proof, value, time)).error())
                .isEqualTo("clock_skew");
    }

    private String status() {
        AdminCli.Result result = cli.run("status " + namespace);
        assertThat(result.out()).as(result.err()).contains(namespace);
        return result.out();
    }
}
