package io.rollcall.systemtests.cluster;

import static io.rollcall.server.testing.Eventually.await;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Script;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests gateways whose etcd endpoints are down, or belong to different etcd clusters. */
@Tag("e2e")
class EtcdEndpointsIT {
    @TempDir
    private Path dir;

    private GatewayBuilder gateway(String endpoints) {
        return GatewayPair.first(dir, "--store", "etcd", "--etcd-endpoints", endpoints);
    }

    private EtcdProcess etcd(String name) throws IOException {
        return EtcdProcess.start(Files.createDirectory(dir.resolve(name)), 1);
    }

    @Test
    void anOutageLateInTheStartup_isWaitedFor() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        GatewayBuilder builder = GatewayPair.first(dir).wrapStore(store -> {
            if (attempts.incrementAndGet() == 1) {
                throw new UncheckedIOException(EtcdException.of(Status.UNAVAILABLE.asRuntimeException()));
            }
            return store;
        });
        try (InProcessGateway gateway = builder.start();
                MemberChannel channel = node(gateway, 1)) {
            assertThat(register(channel, 1, 11).getStatus()).isEqualTo("registered");
        }
    }

    @Tag("long")
    @Test
    void d3_aStrayEndpoint_stopsGatewaysAndTools_beforeTheyWrite() throws Exception {
        try (EtcdProcess stray = etcd("stray")) {
            GatewayBuilder builder =
                    gateway(stray.endpoints() + "," + SharedEtcd.get().endpoints());
            assertThatThrownBy(() -> builder.start().close()).hasMessageContaining("different etcd clusters");
            Script.Result adoption = Script.run(
                    "rollcall-gateway adopt-restore", builder.arguments().toArray());
            assertThat(adoption.output()).contains("Nothing was changed", stray.endpoints() + " is in cluster ");
            assertThat(stray.ctl("get", "--prefix", "/")).isEmpty();
        }
    }

    /** A restore with another cluster token or other peer URLs gives etcd a new cluster id. */
    @Tag("long")
    @Test
    void d3_anEtcdThatIsReplacedUnderARunningGateway_raisesAnAlarm_andReceivesNoWrite() throws Exception {
        try (EtcdProcess etcd = etcd("etcd");
                InProcessGateway gateway = gateway(etcd.endpoints()).start()) {
            etcd.members().getFirst().replaceWithNewCluster(dir.resolve("replacement"));
            etcd.awaitReady();
            gateway.awaitLogged("If etcd was restored as a new cluster");
            assertThat(ConsoleHttp.scrape(gateway)).contains("type=\"etcd_cluster_mismatch\"} 1.0");
            assertThat(etcd.ctl("get", "--prefix", "/")).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void withoutEtcd_aGatewayWaitsUnready_untilSigtermOrEtcdsReturn_andAToolFails() throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(List.of(NodeRange.parse("alpha:1-1")));
        int port = TestPorts.reserve();
        try (EtcdProcess etcd = etcd("etcd")) {
            etcd.members().getFirst().kill();
            GatewayBuilder builder = gateway(etcd.endpoints()).certs(certs);
            assertThat(Script.run(
                                    "rollcall-gateway adopt-restore",
                                    builder.arguments().toArray())
                            .output())
                    .contains("no etcd endpoint can be used");

            List<String> arguments = builder.options("--console-port=" + port).arguments();
            try (ChildProcess waiting = startWaiting(arguments)) {
                assertThat(waiting.terminate()).isZero();
            }
            try (ChildProcess waiting = startWaiting(arguments)) {
                assertThat(probe(certs, port, "/livez")).isEqualTo(200);
                assertThat(probe(certs, port, "/readyz")).isEqualTo(503);
                etcd.members().getFirst().start();
                waiting.awaitLine("Gateway ready");
                await().until(() -> probe(certs, port, "/readyz") == 200);
            }
        }
    }

    private static ChildProcess startWaiting(List<String> arguments) {
        ChildProcess process = new GatewayJvm().run(arguments);
        try {
            await().until(() -> process.lines().stream().anyMatch(line -> line.contains("waiting for etcd")));
            return process;
        } catch (RuntimeException e) {
            process.close();
            throw e;
        }
    }

    private static int probe(DevCerts certs, int port, String path) throws Exception {
        return HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(certs.dir().resolve("gateway/ca.pem")))
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create("https://localhost:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
