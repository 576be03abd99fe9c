package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.cluster.GatewayPair.startFrozen;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.reportLeader;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.api.AdsClient;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.TargetsClient;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.Position;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.WatchNodesRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests R1 at a standby whose connection to a real etcd can be paused. The standby's clock is frozen, so the standby
 * does not notice that its state is stale, and only the read barrier protects the reads.
 */
class StandbyReadsIT {
    private final Semaphore etcdTraffic = new Semaphore(1);
    private Relay relay;
    private InProcessGateway owner;
    private InProcessGateway standby;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        EtcdProcess etcd = SharedEtcd.get();
        String[] options = {
            "--peer-port=0",
            "--store=etcd",
            "--etcd-prefix=/" + UUID.randomUUID() + "/",
            "--etcd-compact=off",
            "--quota-node-write-rate=100000",
            "--quota-write-rate=100000",
            "--quota-read-rate=100000"
        };
        relay = new Relay(etcd.addresses().getFirst().port(), () -> {
            etcdTraffic.acquire();
            etcdTraffic.release();
        });
        owner = first(dir, options)
                .options("--etcd-endpoints", etcd.endpoints())
                .start();
        standby = startFrozen(second(owner, dir, options).options("--etcd-endpoints", relay.target()));
    }

    @AfterEach
    void stop() throws IOException {
        etcdTraffic.release();
        if (standby != null) { // It is null if etcd is missing.
            standby.close();
            owner.close();
            relay.close();
        }
    }

    @Test
    void r1_aPositionThatEtcdDoesNotHave_getsTheCurrentState_insteadOfARefusal() throws Exception {
        try (MemberChannel atOwner = node(owner, 1);
                MemberChannel atStandby = node(standby, 1)) {
            RegisterNodeResponse latest = register(atStandby, 1, 11);
            Position lost =
                    position(latest).toBuilder().setRevision(90).setBranch(7).build();
            Supplier<Long> resumedWatch = () -> stub(atStandby)
                    .watchNodes(WatchNodesRequest.newBuilder()
                            .setAfterRevision(90)
                            .setRegistryId(lost.getRegistryId())
                            .build())
                    .next()
                    .getRevision();
            assertThat(concurrently(Stream.of(reads(atOwner, lost), reads(atStandby, lost), List.of(resumedWatch))
                            .flatMap(List::stream)
                            .toList()))
                    .extracting(CompletableFuture::join)
                    .containsOnly(latest.getRevision());
            assertThatThrownBy(reads(atStandby, lost.toBuilder().setRevision(-1).build())
                            .getFirst()::get)
                    .hasMessageContaining("not_before.revision: -1");
        }
    }

    @Test
    @Tag("long")
    void r1_aLaggingStandby_refusesOnlyTheReadsThatHaveSeenMore() throws Exception {
        try (MemberChannel atOwner = node(owner, 2);
                MemberChannel atStandby = node(standby, 1)) {
            long before = register(atStandby, 1, 11).getRevision();
            etcdTraffic.acquire();
            Position seen = position(register(atOwner, 2, 22));
            List<CompletableFuture<Long>> waiting = concurrently(reads(atStandby, seen));
            Position foreign = seen.toBuilder().setRegistryId("another").build();
            assertThat(reads(atStandby, foreign)).extracting(Supplier::get).containsOnly(before);
            waiting.forEach(StandbyReadsIT::assertBehind);
            assertThat(listed(atStandby)).containsExactly(1);

            etcdTraffic.release();
            awaitRevision(atStandby, seen.getRevision());
            assertThat(reads(atStandby, seen)).extracting(Supplier::get).containsOnly(seen.getRevision());
        }
    }

    @Test
    @Tag("long")
    void r1_afterALaggingStandbyAnsweredAWrite_noReadMissesIt() throws Exception {
        DevCredentials operator = standby.certs().namespace("alpha").operator();
        TargetsClient prometheus = new TargetsClient(standby, "alpha", TargetsClient.viewerToken(owner, "alpha"));
        await().until(() -> prometheus.get().statusCode() == 200);
        try (MemberChannel writer = node(standby, 1);
                MemberChannel reader = node(standby, 2)) {
            etcdTraffic.acquire();
            long written = register(writer, 1, 11).getRevision();
            concurrently(reads(reader, Position.getDefaultInstance())).forEach(StandbyReadsIT::assertBehind);
            assertThat(prometheus.get().body()).contains("service_unavailable", "may be incomplete");
            try (AdsClient xds = new AdsClient(standby, operator)) {
                assertThat(xds.subscribe(AdsClient.CLUSTERS).awaitClose()).contains("GATEWAY_BEHIND");
            }

            etcdTraffic.release();
            awaitRevision(reader, written);
            assertThat(prometheus.get().statusCode()).isEqualTo(200);
        }
    }

    @Test
    @Tag("long")
    void r1_aRefusalOrAConsoleAction_isAlsoIncludedInLaterReads() throws Exception {
        ConsoleHttp console = new ConsoleHttp(standby);
        console.signIn("admin", owner.consolePassword());
        try (MemberChannel atOwner = node(owner, 1);
                MemberChannel atStandby = node(standby, 1)) {
            register(atStandby, 1, 11);
            etcdTraffic.acquire();
            long replaced = register(atOwner, 1, 12).getRevision();
            assertThatThrownBy(() -> register(atStandby, 1, 11))
                    .extracting(LongLivedClient::reason)
                    .isEqualTo("FAILED_PRECONDITION SESSION_ENDED");
            assertBehind(CompletableFuture.supplyAsync(() -> healthRevision(atStandby)));
            etcdTraffic.release();
            awaitRevision(atStandby, replaced);

            etcdTraffic.acquire();
            assertThat(console.submit("/namespaces/alpha/evict-nodes?node=1", Map.of("reason", "a test"))
                            .body())
                    .contains("The change was applied, but this gateway has not received it");
            assertBehind(CompletableFuture.supplyAsync(() -> healthRevision(atStandby)));
        }
    }

    @Test
    @Tag("long")
    void r1_of1000LeaderReportsAtAStandby_eachIsInTheNextRead() throws Exception {
        try (MemberChannel writer = node(standby, 1);
                MemberChannel reader = node(standby, 2)) {
            register(writer, 1, 11);
            for (int term = 1; term <= 1_000; term++) {
                reportLeader(writer, 1, 11, term);
                assertThat(stub(term % 2 == 0 ? writer : reader)
                                .getLeader(GetLeaderRequest.getDefaultInstance())
                                .getTerm())
                        .isEqualTo(term);
            }
        }
    }

    /** Returns one read for each method. A read returns the revision of its reply. */
    private static List<Supplier<Long>> reads(MemberChannel node, Position position) {
        return List.of(
                () -> stub(node)
                        .getLeader(GetLeaderRequest.newBuilder()
                                .setNotBefore(position)
                                .build())
                        .getRevision(),
                () -> stub(node)
                        .getStats(GetStatsRequest.newBuilder()
                                .setNotBefore(position)
                                .build())
                        .getRevision(),
                () -> stub(node)
                        .getNodes(GetNodesRequest.newBuilder()
                                .setNotBefore(position)
                                .build())
                        .getRevision(),
                () -> stub(node)
                        .watchNodes(WatchNodesRequest.newBuilder()
                                .setNotBefore(position)
                                .build())
                        .next()
                        .getRevision());
    }

    private static List<CompletableFuture<Long>> concurrently(List<Supplier<Long>> reads) {
        return reads.stream()
                .map(read -> CompletableFuture.supplyAsync(read, task -> new Thread(task).start()))
                .toList();
    }

    private static Position position(RegisterNodeResponse reply) {
        return Position.newBuilder()
                .setRevision(reply.getRevision())
                .setRegistryId(reply.getRegistryId())
                .setBranch(reply.getBranch())
                .build();
    }

    private static long healthRevision(MemberChannel node) {
        return stub(node).healthCheck(HealthCheckRequest.getDefaultInstance()).getRevision();
    }

    private static void awaitRevision(MemberChannel node, long revision) {
        await().ignoreExceptionsInstanceOf(StatusRuntimeException.class).until(() -> healthRevision(node) == revision);
    }

    private static void assertBehind(CompletableFuture<Long> read) {
        assertThatThrownBy(read::join)
                .cause()
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(LongLivedClient.reason(e)).contains("UNAVAILABLE", "GATEWAY_BEHIND"));
    }
}
