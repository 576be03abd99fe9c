package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.StatusRuntimeException;
import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests gateways that have the same id, because one was started from a copy of the other's data directory. */
@Tag("e2e")
class CopiedDataDirectoryIT {
    @TempDir
    private Path dir;

    private Path copyDataDirectory(RunningGateway original) throws IOException {
        Path copy = Files.createDirectories(dir.resolve("b/data"));
        try (Stream<Path> files = Files.list(original.dataDir())) {
            // A temporary file could be renamed before it is copied.
            for (Path file : files.filter(path -> !path.toString().matches(".*\\.(new|unfinished)"))
                    .toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }

    private static void awaitRegistered(RunningGateway gateway, int id) throws Exception {
        try (MemberChannel node = node(gateway, id)) {
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class).until(() -> register(node, id, 1) != null);
        }
    }

    @Test
    void aCopy_doesNotStart_andDoesNotDisturbTheOriginal() throws Exception {
        try (InProcessGateway original = GatewayPair.first(dir).start();
                MemberChannel node1 = node(original, 1)) {
            copyDataDirectory(original);
            // Make the original publish its membership record without the usual interval of five seconds.
            CompletableFuture<Void> refused = CompletableFuture.runAsync(() -> assertThatThrownBy(
                            () -> GatewayPair.second(original, dir).start().close())
                    .hasMessageContainingAll("is in use by the running gateway", ":" + original.port(), "data-dir"));
            await().until(() -> {
                original.clock().jump(Duration.ofSeconds(1));
                return refused.isDone();
            });
            refused.join();

            register(node1, 1, 1);
            assertThat(original.log()).noneMatch(line -> line.contains("lease expired or was revoked"));
        }
    }

    @Test
    @Tag("long")
    void ofTwoCopiesThatStartTogether_exactlyOneRuns() throws Exception {
        InProcessGateway stopped = GatewayPair.first(dir).start();
        stopped.close();
        copyDataDirectory(stopped);
        List<Callable<InProcessGateway>> starts =
                List.of(GatewayPair.first(dir)::start, GatewayPair.second(stopped, dir)::start);
        List<InProcessGateway> running = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<InProcessGateway> start : threads.invokeAll(starts)) {
                try {
                    running.add(start.get());
                } catch (ExecutionException e) {
                    assertThat(e).hasMessageContaining("is in use by the running gateway");
                }
            }

            assertThat(running).hasSize(1);
            awaitRegistered(running.getFirst(), 1);
        } finally {
            threads.shutdown();
            running.forEach(InProcessGateway::close);
        }
    }

    /** A copy could take the id if the lease expired while the gateway loads a large registry. */
    @Test
    @Tag("long")
    void aStartupThatOutlastsTheLeaseTtl_keepsTheLease() throws Exception {
        GatewayBuilder slow = GatewayPair.first(dir, "--cluster-lease-ttl=5s").wrapStore(store -> {
            Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(7));
            return store;
        });
        try (InProcessGateway gateway = slow.start()) {
            awaitRegistered(gateway, 1);
            assertThat(gateway.log()).noneMatch(line -> line.contains("lease expired or was revoked"));
        }
    }

    @Test
    @Tag("long")
    void aRestartAfterAKill_doesNotWaitForTheOldLease() throws Exception {
        try (GatewayProcess killed = GatewayPair.first(dir).startProcess()) {
            killed.process().kill();
            try (InProcessGateway restarted = GatewayPair.first(dir).start()) {
                assertThat(restarted.log()).noneMatch(line -> line.contains("waiting to see whether it still runs"));
                awaitRegistered(restarted, 1);
            }
        }
    }

    @Test
    @Tag("long")
    void anOriginalThatReconnectsAfterACopyHasStarted_raisesAnAlarm_andWritesContinue() throws Exception {
        Semaphore relayPermit = new Semaphore(1);
        String shortLease = "--cluster-lease-ttl=3s";
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), 1);
                Relay relay = new Relay(etcd.addresses().getFirst().port(), () -> {
                    relayPermit.acquire();
                    relayPermit.release();
                });
                InProcessGateway original = GatewayPair.first(dir, shortLease, "--etcd-endpoints=" + relay.target())
                        .start();
                MemberChannel atOriginal = node(original, 1)) {
            awaitRegistered(original, 1);
            relayPermit.acquire();
            relay.closeConnections();
            Path copied = copyDataDirectory(original);
            GatewayBuilder builder =
                    GatewayPair.second(original, dir, shortLease, "--etcd-endpoints=" + etcd.endpoints());

            try (InProcessGateway copy = builder.start()) {
                relayPermit.release();
                await().untilAsserted(() ->
                        assertThat(ConsoleHttp.scrape(original)).contains("type=\"duplicate_gateway_id\"} 1.0"));
                original.awaitReadiness(503);
                awaitRegistered(copy, 2);
                assertThat(etcd.ctl("get", "--prefix", "/", "--print-value-only"))
                        .as("the membership record")
                        .contains(":" + copy.port() + "\"")
                        .doesNotContain(":" + original.port() + "\"");
            }

            awaitRegistered(original, 3);
            assertThat(listed(atOriginal)).containsExactly(1, 2, 3);
            AuditVerification.assertIntact(original.dataDir(), copied);
        }
    }
}
