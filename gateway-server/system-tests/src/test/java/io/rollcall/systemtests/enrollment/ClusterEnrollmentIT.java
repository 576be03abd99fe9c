package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.StatusRuntimeException;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests enrollment through several gateways that share an etcd. */
@Tag("e2e")
class ClusterEnrollmentIT {
    private static final int KEYS = 50;
    private static final Duration REVOCATION_LIMIT = Duration.ofSeconds(5);

    private final String prefix = "--etcd-prefix=/" + UUID.randomUUID() + "/";
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private String lease = "--cluster-lease-ttl=60s";

    @TempDir
    private Path dir;

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    private GatewayBuilder gateway(String name, String etcd) {
        return GatewayBuilder.in(dir.resolve(name))
                .enrollment()
                .options("--store", "etcd", "--etcd-endpoints", etcd, prefix, "--etcd-compact=off", "--peer-port=0");
    }

    private EnrollingGateway first() throws IOException {
        return EnrollingGateway.start(gateway("a", SharedEtcd.get().endpoints()).options(lease));
    }

    private GatewayBuilder further(String name, EnrollingGateway first, String etcd) {
        return gateway(name, etcd).certs(first.gateway().certs()).options(lease);
    }

    @Test
    void twoGateways_agreeOnUsesIdsAndRevocations_andOneThatIsBehindIssuesNothing() throws Exception {
        FakeFreshness freshness = new FakeFreshness();
        try (EnrollingGateway admin = first();
                InProcessGateway second = further("b", admin, SharedEtcd.get().endpoints())
                        .wrapStore(store -> new ForwardingStore(store) {
                            @Override
                            public Freshness freshness() {
                                return freshness;
                            }
                        })
                        .start()) {
            String namespace = admin.newNamespace();
            List<EnrollmentClient> keys = keys(namespace, 12);

            List<Reply> replies = race(keys, admin.token(namespace, 8), List.of(admin.gateway(), second));

            assertThat(replies)
                    .map(ClusterEnrollmentIT::outcome)
                    .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                    IntStream.rangeClosed(1, 8).mapToObj(id -> "node/" + id),
                                    Collections.nCopies(4, "join_token_used").stream())
                            .toList());
            EnrollmentClient key = keys.get(
                    replies.stream().map(ClusterEnrollmentIT::outcome).toList().indexOf("node/1"));
            await().until(() -> key.renew(second, "node/1").status() == 200);

            admin.configure(namespace, NamespaceSettings.NONE.with(NamespaceKey.BOOTSTRAP_POLICY, "when-empty"));
            try (MemberChannel node = key.renew(second, "node/1").connect(second)) {
                await("the other gateway to apply the policy")
                        .until(() -> NodeCalls.bootstrapPolicy(node).equals("when-empty"));
            }

            freshness.age = Duration.ofSeconds(7);
            assertThat(key.renew(second, "node/1").identity()).isEqualTo("node/1");
            assertThat(key.renew(second, "node/9").error()).isEqualTo("unavailable");
            freshness.isBehind = true;
            assertThat(key.renew(second, "node/1").error()).isEqualTo("unavailable");
            freshness.isBehind = false;
            freshness.age = Duration.ZERO;

            revokeWhileWatching(admin, namespace, key, second);
        }
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void e4_i2_aRevokedNode_isDisconnectedFromAnotherGatewayWithinFiveSeconds() throws Exception {
        try (EnrollingGateway admin = first();
                InProcessGateway second =
                        further("b", admin, SharedEtcd.get().endpoints()).start()) {
            String namespace = admin.newNamespace();
            EnrollmentClient key = new EnrollmentClient(namespace);
            assertThat(enroll(key, second, admin.token(namespace, 1)).identity())
                    .isEqualTo("node/1");

            Duration elapsed = revokeWhileWatching(admin, namespace, key, second);

            System.out.println("The revoked node was disconnected after " + elapsed.toMillis() + " ms");
            assertThat(elapsed).isLessThan(REVOCATION_LIMIT);
        }
    }

    /** The standby retries the call that the owner refuses, until it notices that it is behind (R2). */
    @Test
    @Tag("long")
    void e4_aStandbyThatLacksARevocation_cannotRegisterTheNode() throws Exception {
        AtomicReference<CountDownLatch> gate = new AtomicReference<>(new CountDownLatch(0));
        try (EnrollingGateway admin = first();
                Relay etcd = new Relay(
                        SharedEtcd.get().addresses().getFirst().port(),
                        () -> gate.get().await());
                InProcessGateway standby = further("b", admin, etcd.target()).start()) {
            String namespace = admin.newNamespace();
            try (MemberChannel node = connect(admin, namespace, "node/1", standby);
                    MemberChannel reader = connect(admin, namespace, "reader/a", admin.gateway())) {
                await().until(() -> tryRegister(node, 1, 11).isEmpty());
                gate.set(new CountDownLatch(1));

                admin.revoke(namespace, IdentityName.node(1));

                assertThat(tryRegister(node, 1, 12)).isEqualTo("UNAVAILABLE GATEWAY_BEHIND");
                assertThat(NodeCalls.listed(reader)).isEmpty();
            } finally {
                gate.get().countDown();
            }
        }
    }

    @Test
    @Tag("long")
    void e4_aNodeThatRegistersInALoopThroughAStandby_isNotListedAfterItsRevocation() throws Exception {
        String etcd = SharedEtcd.get().endpoints();
        try (EnrollingGateway owner = EnrollingGateway.start(
                        gateway("a", etcd).options(lease).options(GatewayBuilder.NO_RATE_LIMITS));
                EnrollingGateway standby =
                        EnrollingGateway.start(further("b", owner, etcd).options(GatewayBuilder.NO_RATE_LIMITS))) {
            String namespace = owner.newNamespace();
            // The standby creates the join tokens, because its lookups of another gateway's tokens are rate-limited.
            await().until(() -> standby.admin().managed(namespace).isPresent());
            for (int id = 1; id <= 20; id++) {
                try (MemberChannel node = connect(standby, namespace, "node/" + id, standby.gateway())) {
                    revokeWhileRegistering(id % 2 == 0 ? owner : standby, namespace, node, id);
                }
            }
            try (MemberChannel reader = connect(owner, namespace, "reader/a", owner.gateway())) {
                assertThat(NodeCalls.listed(reader)).isEmpty();
            }
        }
    }

    private void revokeWhileRegistering(EnrollingGateway admin, String namespace, MemberChannel node, int id)
            throws Exception {
        AtomicLong incarnations = new AtomicLong();
        AtomicBoolean isRevoked = new AtomicBoolean();
        Runnable loop = () -> {
            while (!isRevoked.get()) {
                tryRegister(node, id, incarnations.incrementAndGet());
            }
        };
        await().until(() ->
                tryRegister(node, id, incarnations.incrementAndGet()).isEmpty());
        List<CompletableFuture<Void>> loops = Stream.generate(() -> CompletableFuture.runAsync(loop, threads))
                .limit(8)
                .toList();
        try {
            await().until(() -> incarnations.get() > 20);
            admin.revoke(namespace, IdentityName.node(id));
        } finally {
            isRevoked.set(true);
        }
        loops.forEach(CompletableFuture::join);
    }

    private static MemberChannel connect(
            EnrollingGateway admin, String namespace, String identity, RunningGateway gateway) throws Exception {
        return enroll(new EnrollmentClient(namespace), gateway, admin.token(namespace, identity))
                .connect(gateway);
    }

    /** Returns the reason for the refusal, or an empty string if the node was registered. */
    private static String tryRegister(MemberChannel node, int id, long incarnation) {
        try {
            NodeCalls.register(node, id, incarnation);
            return "";
        } catch (StatusRuntimeException e) {
            return LongLivedClient.reason(e);
        }
    }

    /** Revokes node 1, and returns the time until the other gateway has closed its watch. */
    private static Duration revokeWhileWatching(
            EnrollingGateway admin, String namespace, EnrollmentClient key, RunningGateway other) throws Exception {
        try (MemberChannel node = key.renew(other, "node/1").connect(other)) {
            Iterator<WatchNodesResponse> watch =
                    NodeCalls.stub(node).watchNodes(WatchNodesRequest.getDefaultInstance());
            assertThat(watch.next().hasSnapshot()).isTrue();
            Stopwatch elapsed = Stopwatch.createStarted();

            admin.revoke(namespace, IdentityName.node(1));

            assertThatThrownBy(() -> watch.forEachRemaining(_ -> {}))
                    .extracting(LongLivedClient::reason)
                    .isEqualTo("UNAUTHENTICATED CREDENTIAL_REVOKED");
            elapsed.stop();
            assertThat(key.renew(other, "node/1").error()).isEqualTo("identity_revoked");
            return elapsed.elapsed();
        }
    }

    /** Delays the traffic of both racing gateways, so that they are killed before they learn of the winner's commit. */
    @Test
    @Tag("long")
    void e2_ofFiftyKeysThatRaceThroughTwoGateways_oneWins_evenIfBothAreKilledAfterTheCommit() throws Exception {
        AtomicBoolean isSlow = new AtomicBoolean();
        lease = "--cluster-lease-ttl=10s"; // A restarted gateway waits until its former lease has expired.
        try (EnrollingGateway admin = first();
                Relay etcd = new Relay(
                        SharedEtcd.get().addresses().getFirst().port(), () -> Thread.sleep(isSlow.get() ? 150 : 0))) {
            String namespace = admin.newNamespace();
            JoinToken token = admin.token(namespace, 1);
            List<EnrollmentClient> keys = keys(namespace, KEYS);
            List<Future<Reply>> beforeTheCrash;
            try (GatewayProcess b = further("b", admin, etcd.target()).startProcess();
                    GatewayProcess c = further("c", admin, etcd.target()).startProcess()) {
                isSlow.set(true);
                beforeTheCrash = start(keys, token, List.of(b, c));
                await("the winner's commit")
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> !new IdentityFacade(admin.admin())
                                .all(namespace)
                                .isEmpty());
                b.process().kill();
                c.process().kill();
            }
            isSlow.set(false);
            long answered = beforeTheCrash.stream()
                    .filter(ClusterEnrollmentIT::gotCredentials)
                    .count();
            System.out.println("Keys that received credentials before the crash: " + answered);
            assertThat(answered).isLessThanOrEqualTo(1);
            String winner =
                    new IdentityFacade(admin.admin()).all(namespace).getFirst().key();

            try (GatewayProcess b = further("b", admin, etcd.target()).startProcess();
                    GatewayProcess c = further("c", admin, etcd.target()).startProcess()) {
                List<Reply> replies = race(keys, token, List.of(c, b));

                assertThat(replies)
                        .map(ClusterEnrollmentIT::outcome)
                        .isEqualTo(keys.stream()
                                .map(key -> key.fingerprint().equals(winner) ? "node/1" : "join_token_used")
                                .toList());
            }
            assertThat(new IdentityFacade(admin.admin()).all(namespace)).hasSize(1);
            assertThat(new JoinTokenFacade(admin.admin())
                            .all(namespace)
                            .getFirst()
                            .uses())
                    .isEqualTo(1);
        }
    }

    @Test
    @Tag("long")
    void renewalsContinue_whileEtcdIsUnreachable() throws Exception {
        try (Relay etcd = new Relay(SharedEtcd.get().addresses().getFirst().port());
                EnrollingGateway admin = EnrollingGateway.start(gateway("a", etcd.target()))) {
            String namespace = admin.newNamespace();
            JoinToken token = admin.token(namespace, 2);
            EnrollmentClient key = new EnrollmentClient(namespace);
            assertThat(key.enroll(admin.gateway(), token).identity()).isEqualTo("node/1");

            etcd.redirect(1);
            admin.gateway().awaitReadiness(503);
            admin.gateway().clock().stepWallClock(Duration.ofDays(2)); // The renewal is then due to be stored.

            try (MemberChannel node = key.renew(admin.gateway(), "node/1").connect(admin.gateway())) {
                assertThat(StatsCalls.refusal(node.channel())).isEmpty();
            }
            assertThat(new EnrollmentClient(namespace)
                            .enroll(admin.gateway(), token)
                            .error())
                    .isEqualTo("unavailable");
        }
    }

    @Test
    void aGatewayThatHasJustLostEtcd_doesNotClaimThatANewKeyIsUnknown() throws Exception {
        int port = SharedEtcd.get().addresses().getFirst().port();
        try (EnrollingGateway admin = first();
                Relay etcd = new Relay(port);
                InProcessGateway standby = further("b", admin, etcd.target()).start()) {
            String namespace = admin.newNamespace();
            EnrollmentClient key = new EnrollmentClient(namespace);
            standby.clock().freeze(); // The gateway never becomes stale.
            assertThat(key.renew(standby, "node/1").error()).isEqualTo("not_enrolled");

            etcd.redirect(1);
            key.enroll(admin.gateway(), admin.token(namespace, 1));
            String error = key.renew(standby, "node/1").error();
            etcd.redirect(port);

            assertThat(error).isEqualTo("unavailable");
            await().until(() -> key.renew(standby, "node/1").status() == 200);
        }
    }

    private static List<EnrollmentClient> keys(String namespace, int count) {
        return Stream.generate(() -> new EnrollmentClient(namespace))
                .limit(count)
                .toList();
    }

    private static String outcome(Reply reply) {
        return reply.status() == 200 ? reply.identity() : reply.error();
    }

    private static boolean gotCredentials(Future<Reply> reply) {
        try {
            return Uninterruptibles.getUninterruptibly(reply).status() == 200;
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(IOException.class);
            return false;
        }
    }

    private List<Reply> race(List<EnrollmentClient> keys, JoinToken token, List<RunningGateway> gateways) {
        return start(keys, token, gateways).stream().map(Futures::getUnchecked).toList();
    }

    private List<Future<Reply>> start(List<EnrollmentClient> keys, JoinToken token, List<RunningGateway> gateways) {
        CyclicBarrier together = new CyclicBarrier(keys.size());
        return IntStream.range(0, keys.size())
                .mapToObj(i -> threads.submit(() -> {
                    together.await();
                    return enroll(keys.get(i), gateways.get(i % gateways.size()), token);
                }))
                .toList();
    }

    /** Retries the temporary refusals, as a client does. */
    private static Reply enroll(EnrollmentClient key, RunningGateway gateway, JoinToken token) throws Exception {
        for (long end = System.nanoTime() + JvmSetup.TIMEOUT.toNanos(); ; Thread.sleep(100)) {
            Reply reply = key.enroll(gateway, token);
            if (reply.status() < 429 || System.nanoTime() - end > 0) {
                return reply;
            }
        }
    }
}
