package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.Member;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.LongLivedClient.Ending;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TlsClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What administrators decide in the console about who and how much is admitted, at the nodes' port. */
class ConsoleAdmissionIT {
    private static final int CERTIFICATE_REVOKED = 44; // RFC 8446 §6.2
    private static final String NODES = "/namespaces/alpha/quotas/quota-nodes/";

    @TempDir
    private Path dir;

    /** Planted bug: the trust policy keeps its generation, so that open streams go on. */
    @Test
    void aBlockedCertificate_andAChangedQuota_holdAtOnce_andAfterARestart_untilTheyAreUndone() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options("--node-timeout", "1d");
        // With --all, the first gateway is a process, which close() kills.
        try (RunningGateway gateway = Boolean.getBoolean("rollcall.all") ? builder.startProcess() : builder.start();
                LongLivedClient victim = new LongLivedClient(gateway, node(gateway, 1), 1);
                LongLivedClient sibling = new LongLivedClient(gateway, node(gateway, 2), 2)) {
            ConsoleHttp admin = administrator(gateway);
            decide(admin, "/certificates/block", certificate(gateway));
            // WithdrawalIT checks that this takes at most five seconds.
            for (CompletableFuture<Ending> ending : victim.endings()) {
                Ending how = ending.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(how.reason()).isIn("UNAUTHENTICATED CREDENTIAL_WITHDRAWN", "closed");
            }
            assertThat(alert(gateway)).isEqualTo(CERTIFICATE_REVOKED);
            sibling.assertUndisturbed();

            decide(admin, NODES + "change", Map.of("value", "2"));
            assertFull(gateway);
        }
        try (RunningGateway gateway = builder.start()) {
            assertThat(alert(gateway)).isEqualTo(CERTIFICATE_REVOKED);
            assertFull(gateway);
            ConsoleHttp admin = administrator(gateway);
            assertThat(admin.page("/security")).contains(certificate(gateway).get("serial"), "a test");
            assertThat(admin.page("/api/v1/namespaces/alpha/quotas")).contains("\"value\":2,\"configured\":10000");
            assertOthersCannot(gateway, admin);

            Map<String, String> blocked = certificate(gateway);
            decide(
                    admin,
                    "/certificates/unblock?member=" + blocked.get("member") + "&serial=" + blocked.get("serial"),
                    Map.of());
            decide(admin, NODES + "restore", Map.of());
            try (MemberChannel back = NodeCalls.node(gateway, 1);
                    MemberChannel third = NodeCalls.node(gateway, 3)) {
                assertThat(NodeCalls.register(back, 1, 11).getStatus()).isEqualTo("registered");
                assertThat(NodeCalls.register(third, 3, 33).getStatus()).isEqualTo("registered");
            }
        }
    }

    private static Member node(RunningGateway gateway, int id) {
        return gateway.certs().namespace("alpha").node(id);
    }

    /** Names the certificate of alpha's node 1. */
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
        form.put("because", "a test");
        return user.submit(path, form);
    }

    private static void decide(ConsoleHttp user, String path, Map<String, String> fields) throws Exception {
        HttpResponse<String> answer = submit(user, path, fields);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(303);
    }

    /** What a new connection with the blocked certificate hears. */
    private int alert(RunningGateway gateway) throws Exception {
        String said = new TlsClient(gateway.port(), "-tls1_3")
                .connect(gateway.certs().namespace("alpha").nodeDirectory(1), dir.resolve("session"));
        return TlsClient.alert(said).orElseThrow(() -> new AssertionError("no alert: " + said));
    }

    /** Two nodes are live; a third is refused, with the number that an administrator chose. */
    private static void assertFull(RunningGateway gateway) throws Exception {
        try (MemberChannel third = NodeCalls.node(gateway, 3)) {
            NodeCalls.register(third, 3, 33);
            throw new AssertionError("a third node is registered");
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(e).hasMessageContaining("2 of this namespace are live (expected: fewer than 2)");
        }
    }

    private static void assertOthersCannot(RunningGateway gateway, ConsoleHttp admin) throws Exception {
        Map<String, String> sibling = Map.of("member", "alpha/node/2", "serial", "1f2e");
        for (String[] other : new String[][] {{"otto", "operator", "alpha"}, {"bea", "administrator", "beta"}}) {
            ConsoleHttp user = new ConsoleHttp(gateway);
            assertThat(user.signIn(other[0], admin.addAccount(other[0], other[1], other[2])))
                    .isEqualTo(303);
            assertThat(submit(user, "/certificates/block", sibling).statusCode())
                    .isEqualTo(409);
            assertThat(submit(user, NODES + "change", Map.of("value", "500")).statusCode())
                    .isIn(404, 409);
        }
        assertFull(gateway);
    }
}
