package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a gateway cluster to a build that differs from this one only in having the next storage format. */
@Tag("e2e")
class FormatFenceIT {
    private final String prefix = "/" + UUID.randomUUID() + "/";

    @TempDir
    Path dir;

    @Test
    void d4_aNewerGateway_waitsWithoutChangingAnything_untilTheOlderOneHasStopped() throws Exception {
        GatewayBuilder older = builder("older");
        int consolePort = TestPorts.reserve();
        InProcessGateway old = older.start();
        GatewayBuilder newer = builder("newer").certs(old.certs()).options("--console-port=" + consolePort);
        newer.start().close();
        byte[] auditLog = Files.readAllBytes(dir.resolve("newer/data/audit.db"));

        try (old;
                ChildProcess waiting = new GatewayJvm().classPath(nextBuild()).run(newer.arguments())) {
            waiting.awaitText("stop these older gateways: ");
            try (MemberChannel node = NodeCalls.node(old, 1)) {
                NodeCalls.register(node, 1, 11);
            }
            HttpClient http = ConsoleHttp.client(old);
            assertThat(probe(http, consolePort, "/livez")).isEqualTo("200 ok");
            assertThat(probe(http, consolePort, "/readyz?allow-stale"))
                    .isEqualTo("503 not ready: waiting for older gateways to stop");
            assertThat(etcd("w/gateway/").lines().filter(line -> line.startsWith(prefix)))
                    .hasSize(1);
            assertThat(etcd("w/format")).contains("\n" + StorageFormat.ETCD.newest());
            assertThat(dir.resolve("newer/data/audit.db")).hasBinaryContent(auditLog);

            old.close();

            GatewayProcess upgraded = new GatewayProcess(waiting, old.certs(), dir.resolve("newer/data"));
            upgraded.awaitReadiness(200);
            assertThat(etcd("w/format")).contains("\n" + (StorageFormat.ETCD.newest() + 1));
            try (MemberChannel node = NodeCalls.node(upgraded, 1)) {
                assertThat(NodeCalls.listed(node)).containsExactly(1);
            }
            assertThatThrownBy(older::start).hasMessageContaining("run the same version as the other gateways");
        }
    }

    private GatewayBuilder builder(String name) throws IOException {
        return GatewayBuilder.in(Files.createDirectory(dir.resolve(name)))
                .onEtcd()
                .options("--etcd-prefix=" + prefix, "--cluster-lease-ttl=2s");
    }

    /** Returns the class path of a gateway whose formats have been raised once more. */
    private String nextBuild() throws IOException {
        Path next = Files.createDirectory(dir.resolve("next"));
        String source = Files.readString(
                Checkout.path("gateway-server/core/src/main/java/io/rollcall/server/store/StorageFormat.java"));
        Path changed = Files.writeString(
                next.resolve("StorageFormat.java"), source.replace("int TIMES_RAISED = ", "int TIMES_RAISED = 1 + "));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", next.toString(), changed.toString()))
                .isZero();
        return next + ":" + GatewayJvm.CLASS_PATH;
    }

    private static String probe(HttpClient http, int port, String path) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("https://localhost:" + port + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }

    private String etcd(String keys) throws Exception {
        return SharedEtcd.get().ctl("get", "--prefix", prefix + keys);
    }
}
