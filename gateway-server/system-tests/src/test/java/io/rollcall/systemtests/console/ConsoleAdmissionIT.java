package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.LongLivedClient.Closure;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.systemtests.harness.TlsClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that when an administrator blocks a certificate or changes a quota in the console, the gateway enforces the
 * change on nodes' gRPC calls.
 */
@Tag("e2e")
class ConsoleAdmissionIT {
    private static final int CERTIFICATE_REVOKED = 44; // The TLS alert code for a revoked certificate (RFC 8446 §6.2).
    private static final String NODE_QUOTA_PATH = "/namespaces/alpha/settings";

    @TempDir
    private Path dir;

    /**
     * Verifies that after a client certificate is blocked, the gateway closes the open streams that use the certificate
     * and refuses new connections that present it.
     */
    @Test
    void certificateBlockAndQuotaChange_applyImmediately_andSurviveARestart_untilUndone() throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.of("alpha", 1, 3), NodeRange.of("beta", 1, 1));
        GatewayBuilder builder =
                GatewayBuilder.in(dir).certs(certs).options("--node-timeout=1d", TenantFiles.importNothing(certs));
        try (InProcessGateway gateway = builder.start()) {
            gateway.apply(certs.configuration());
        }
        // Under "scripts/test --all", this first gateway runs as a separate process. close() kills that process, so the
        // restart below also tests recovery from a crash.
        try (RunningGateway gateway = Boolean.getBoolean("rollcall.all") ? builder.startProcess() : builder.start();
                LongLivedClient victim = new LongLivedClient(gateway, node(gateway, 1), 1);
                LongLivedClient sibling = new LongLivedClient(gateway, node(gateway, 2), 2)) {
            ConsoleHttp admin = administrator(gateway);
            submitSuccessfully(admin, "/certificates/block", certificate(gateway));
            // This test only waits for the streams to close. RevocationIT checks that they close within five seconds.
            for (CompletableFuture<Closure> closure : victim.closures()) {
                Closure outcome = closure.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(outcome.reason()).isIn("UNAUTHENTICATED CREDENTIAL_REVOKED", "closed");
            }
            assertThat(connectAndGetTlsAlert(gateway)).isEqualTo(CERTIFICATE_REVOKED);
            sibling.assertStillConnected();

            submitSuccessfully(admin, NODE_QUOTA_PATH, Map.of("quota-nodes", "2"));
            assertQuotaExceeded(gateway);
        }
        try (RunningGateway gateway = builder.start()) {
            assertThat(connectAndGetTlsAlert(gateway)).isEqualTo(CERTIFICATE_REVOKED);
            assertQuotaExceeded(gateway);
            ConsoleHttp admin = administrator(gateway);
            assertThat(admin.page("/security")).contains(certificate(gateway).get("serial"), "a test");
            assertThat(admin.page("/api/v1/namespaces/alpha/quotas")).contains("\"value\":2}");
            assertOtherUsersAreDenied(gateway, admin);

            Map<String, String> blocked = certificate(gateway);
            submitSuccessfully(
                    admin,
                    "/certificates/unblock?member=" + blocked.get("member") + "&serial=" + blocked.get("serial"),
                    Map.of());
            submitSuccessfully(admin, NODE_QUOTA_PATH, Map.of("quota-nodes", ""));
            try (MemberChannel unblocked = NodeCalls.node(gateway, 1);
                    MemberChannel third = NodeCalls.node(gateway, 3)) {
                assertThat(NodeCalls.register(unblocked, 1, 11).getStatus()).isEqualTo("registered");
                assertThat(NodeCalls.register(third, 3, 33).getStatus()).isEqualTo("registered");
            }
        }
    }

    private static DevCredentials node(RunningGateway gateway, int id) {
        return gateway.certs().namespace("alpha").node(id);
    }

    /** Returns the form fields that identify the certificate of node 1 in namespace alpha. */
    private static Map<String, String> certificate(RunningGateway gateway) {
        String serial =
                node(gateway, 1).credential().certificate().getSerialNumber().toString(16);
        return Map.of("member", "alpha/node/1", "serial", serial);
    }

    private static ConsoleHttp administrator(RunningGateway gateway) throws Exception {
        ConsoleHttp admin = new ConsoleHttp(gateway);
        assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        return admin;
    }

    private static HttpResponse<String> submit(ConsoleHttp user, String path, Map<String, String> fields)
            throws Exception {
        Map<String, String> form = new HashMap<>(fields);
        form.put("reason", "a test");
        return user.submit(path, form);
    }

    private static void submitSuccessfully(ConsoleHttp user, String path, Map<String, String> fields) throws Exception {
        HttpResponse<String> response = submit(user, path, fields);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(303);
    }

    /** Connects with the blocked certificate and returns the TLS alert that the gateway sends. */
    private int connectAndGetTlsAlert(RunningGateway gateway) throws Exception {
        String output = new TlsClient(gateway.port(), "-tls1_3")
                .connect(gateway.certs().namespace("alpha").nodeDirectory(1), dir.resolve("session"));
        return TlsClient.alert(output).orElseThrow(() -> new AssertionError("no alert: " + output));
    }

    /**
     * Asserts that node 3 cannot register, and that the error reports the two-node quota that the administrator set.
     */
    private static void assertQuotaExceeded(RunningGateway gateway) throws Exception {
        try (MemberChannel third = NodeCalls.node(gateway, 3)) {
            NodeCalls.register(third, 3, 33);
            throw new AssertionError("the third node was registered despite the quota");
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(e).hasMessageContaining("quota of live nodes (live: 2, quota: 2)");
        }
    }

    private static void assertOtherUsersAreDenied(RunningGateway gateway, ConsoleHttp admin) throws Exception {
        Map<String, String> sibling = Map.of("member", "alpha/node/2", "serial", "1f2e");
        for (String[] other : new String[][] {{"otto", "operator", "alpha"}, {"bea", "administrator", "beta"}}) {
            ConsoleHttp user = new ConsoleHttp(gateway);
            assertThat(user.signIn(other[0], admin.addAccount(other[0], other[1], other[2])))
                    .isEqualTo(303);
            assertThat(submit(user, "/certificates/block", sibling).statusCode())
                    .isEqualTo(403);
            assertThat(submit(user, NODE_QUOTA_PATH, Map.of("quota-nodes", "500"))
                            .statusCode())
                    .isIn(403, 404);
        }
        assertQuotaExceeded(gateway);
    }
}
