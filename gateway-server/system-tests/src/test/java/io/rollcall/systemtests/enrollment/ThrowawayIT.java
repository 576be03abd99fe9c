package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayClock;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests when the gateway deletes an idle namespace, and when it must not (E7). */
class ThrowawayIT {
    private static final String CREATE = "namespace create trial --delete-when-idle 1m --set credential-lifetime=5m";

    private final GatewayClock clock = new GatewayClock();
    private final EnrollmentClient key = new EnrollmentClient("trial");
    private final Hold commit = new Hold();
    private final Hold lastCheck = new Hold();
    private GatewayBuilder builder;
    private InProcessGateway gateway;
    private AdminCli cli;

    @TempDir
    private Path dir;

    /** Stops a thread of the gateway at one point. */
    private static final class Hold {
        private final CompletableFuture<Boolean> released = new CompletableFuture<>();
        private volatile boolean isArmed;
        private volatile boolean isReached;

        void pass() {
            if (isArmed) {
                isReached = true;
                released.join();
            }
        }

        void awaitReached() {
            await().until(() -> isReached);
        }

        void release() {
            released.complete(true);
        }
    }

    private final class HoldingStore extends ForwardingStore implements Freshness {
        HoldingStore(RegistryStore store) {
            super(store);
        }

        @Override
        public void commit(List<RegistryStore.NamespaceChanges> batch) throws IOException {
            commit.pass();
            super.commit(batch);
        }

        @Override
        public Freshness freshness() {
            return this;
        }

        @Override
        public Duration age() {
            return super.freshness().age();
        }

        @Override
        public boolean isBehind() {
            return super.freshness().isBehind();
        }

        @Override
        public CompletableFuture<Boolean> catchUp() {
            if (Thread.currentThread().getName().equals("namespace-deletion")) {
                lastCheck.pass();
            }
            return super.freshness().catchUp();
        }
    }

    private void start() throws IOException {
        clock.freeze();
        builder = GatewayBuilder.in(dir)
                .clock(clock)
                .enrollment()
                .wrapStore(HoldingStore::new)
                .options("--store=sqlite", AdminCli.TOKEN_OPTION);
        gateway = builder.start();
        cli = AdminCli.at(gateway);
    }

    @AfterEach
    void stop() {
        commit.release();
        lastCheck.release();
        gateway.close();
    }

    private MemberChannel startAndEnroll() throws Exception {
        start();
        JoinToken token = JoinToken.parse(cli.ok(CREATE + " --join-token").out().strip());
        return key.enroll(gateway, token).connect(gateway);
    }

    /**
     * Advances the clock in jumps of up to 30 s. The gateway treats such a jump as its own downtime (T4), so leases
     * stay valid without heartbeats.
     */
    private void pass(int seconds) {
        gateway.sweepIdleNamespaces();
        for (int left = seconds; left > 0; left -= 30) {
            clock.jump(Duration.ofSeconds(Math.min(left, 30)));
            gateway.sweepIdleNamespaces();
        }
    }

    private Optional<ManagedNamespace> trial() {
        return new EnrollingGateway(gateway).admin().managed("trial");
    }

    private void assertDeletedAfter(int seconds) {
        pass(seconds - 1);
        assertThat(trial()).isPresent();
        pass(1);
        assertThat(trial()).isEmpty();
    }

    private void holdTheLastCheck() {
        pass(59);
        lastCheck.isArmed = true;
        clock.jump(Duration.ofSeconds(1));
        lastCheck.awaitReached();
    }

    private String page() throws Exception {
        return DeletionAdmin.signIn(gateway).console().page("/namespaces/trial");
    }

    private ApiClient api() throws Exception {
        return new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), AdminCli.TOKEN.secret());
    }

    @ParameterizedTest
    @Tag("e2e")
    @CsvSource({
        CREATE + ", true",
        CREATE + " --join-token, true",
        "join-token create trial, true",
        "namespace apply -f FILE, true",
        "namespace apply -f FILE --dry-run, false",
        "namespace show trial, false"
    })
    void e7_creatingTheNamespaceAgain_orATokenForIt_restartsItsIdleTime(String command, boolean restarts)
            throws Exception {
        start();
        Path file = Files.writeString(
                dir.resolve("trial.yaml"), "namespaces:\n  trial: {managed: true, delete-when-idle: 1m}\n");
        cli.ok(CREATE);
        pass(50);

        cli.ok(command.replace("FILE", file.toString()));

        assertDeletedAfter(restarts ? 60 : 10);
    }

    @Test
    @Tag("e2e")
    void e7_aTokenThatIsCreatedDuringTheLastCheck_cancelsTheDeletion() throws Exception {
        start();
        cli.ok(CREATE);
        holdTheLastCheck();

        JoinToken token = JoinToken.parse(cli.ok(CREATE + " --join-token").out().strip());
        lastCheck.release();
        pass(59);

        assertThat(key.enroll(gateway, token).identity()).isEqualTo("node/1");
    }

    @Test
    void e7_aNamespaceIsDeleted_onlyAfterItsIdleTimeWithoutALeaseOrARenewal() throws Exception {
        try (MemberChannel node = startAndEnroll()) {
            String permanent = new EnrollingGateway(gateway).newNamespace();
            pass(59);
            NodeCalls.register(node, 1, 1);
            pass(61);
            NodeCalls.leave(node, 1, request -> request.setIncarnation(1));
            pass(59);
            assertThat(key.renew(gateway, "node/1").status()).isEqualTo(200);

            assertDeletedAfter(60);

            assertThat(key.renew(gateway, "node/1").error()).isEqualTo("not_enrolled");
            assertThat(api().ok("GET /audit").toString()).contains("the idle namespace was deleted", "idle for 1m");
            assertThat(new EnrollingGateway(gateway).admin().managed(permanent)).isPresent();
        }
    }

    @Test
    @Tag("e2e")
    void theIdleTime_isSetOnlyAtTheCreation_andSurvivesOtherChanges() throws Exception {
        start();
        JsonNode created = cli.ok(CREATE + " --join-token --uses 3 --ephemeral --json")
                .json()
                .getFirst();
        assertThat(created.at("/join_token/max_uses").asInt()).isEqualTo(3);
        assertThat(created.at("/join_token/ephemeral").asBoolean()).isTrue();
        assertThat(cli.ok(CREATE).out()).contains("unchanged");
        cli.ok("namespace create db");
        Path file =
                Files.writeString(dir.resolve("apply.yaml"), "namespaces: {db: {managed: true, delete-when-idle: 1h}}");
        Map.of(
                        "create trial",
                        "cannot be changed",
                        "create trial --delete-when-idle 2m",
                        "cannot be changed",
                        "create db --delete-when-idle 1m",
                        "cannot be changed",
                        "create alpha --delete-when-idle 1m",
                        "configuration file",
                        "create other --delete-when-idle 9s",
                        "10s to 30d",
                        "create other --delete-when-idle 31d",
                        "10s to 30d",
                        "create other --uses 2",
                        "require --join-token",
                        "configure db --set delete-when-idle=1h",
                        "only when the namespace is created",
                        "configure alpha --set delete-when-idle=1h",
                        GatewayBuilder.isEtcdRun() ? "only a managed namespace has this key" : "configuration file",
                        "apply -f " + file,
                        "delete-when-idle")
                .forEach((command, message) -> {
                    AdminCli.Result result = cli.run("namespace " + command);
                    assertThat(result.exitCode()).as(command).isNotZero();
                    assertThat(result.err()).as(command).contains(message);
                });
        assertThat(api().send("PATCH /namespaces/trial", "{'document': {'delete-when-idle': 'default'}}")
                        .message())
                .contains("only when the namespace is created");

        cli.apply(Files.writeString(file, "namespaces: {trial: {managed: true, credential-lifetime: 1h}}"));
        cli.ok("namespace configure trial --set credential-lifetime=2h");
        cli.ok("namespace rotate-ca trial");

        assertThat(cli.ok("namespace show trial").out()).containsPattern("delete-when-idle +1m");
        assertDeletedAfter(60);
    }

    @Test
    @Tag("e2e")
    void e7_aSilentNode_keepsItsNamespaceUntilItsCertificateExpires() throws Exception {
        try (MemberChannel node = startAndEnroll()) {
            NodeCalls.register(node, 1, 1);
            pass(30);
            Instant expiry =
                    key.renew(gateway, "node/1").certificate().getNotAfter().toInstant();
            gateway.elapse(Duration.ofSeconds(40));
            pass(120);
            assertThat(page()).contains("It stays at least until " + expiry);

            pass(181);
            assertThat(trial()).isEmpty();
        }
    }

    @Test
    void e7_t3_afterAJumpOfTheWallClock_aSilentNode_keepsItsNamespaceForOneCertificateLifetime() throws Exception {
        try (MemberChannel node = startAndEnroll()) {
            NodeCalls.register(node, 1, 1);
            clock.stepWallClock(Duration.ofHours(1));
            gateway.elapse(Duration.ofSeconds(40));

            pass(259);
            assertThat(trial()).isPresent();
            pass(41);
            assertThat(trial()).isEmpty();
        }
    }

    @Test
    @Tag("e2e")
    void e7_aMemberWithADisk_keepsItsNamespaceUntilItIsRemoved() throws Exception {
        try (MemberChannel node = startAndEnroll()) {
            NodeCalls.joinWithDisk(node, 1);
            NodeCalls.leave(node, 1, request -> request);
        }
        pass(3_600);
        assertThat(page()).contains("It stays because its cluster still expects node 1");

        cli.ok("node remove trial 1 --yes");
        assertDeletedAfter(60);
    }

    @Test
    @Tag("e2e")
    void e7_aRegistrationInProgress_cancelsTheDeletion() throws Exception {
        try (MemberChannel node = startAndEnroll()) {
            pass(59);
            clock.jump(Duration.ofMillis(999));
            commit.isArmed = true;
            CompletableFuture<?> registration = CompletableFuture.runAsync(() -> NodeCalls.register(node, 1, 1));
            commit.awaitReached();
            clock.jump(Duration.ofMillis(1));
            await().until(() -> trial().orElseThrow().closingSince().isPresent());
            commit.release();
            registration.join();

            gateway.sweepIdleNamespaces();
            assertThat(trial().orElseThrow().closingSince()).isEmpty();
            assertThat(NodeCalls.listed(node)).containsExactly(1);
        }
    }

    @Test
    @Tag("e2e")
    void e7_aRegistrationDuringTheLastCheck_isRefused() throws Exception {
        try (MemberChannel node = startAndEnroll()) {
            holdTheLastCheck();
            assertThatThrownBy(() -> NodeCalls.register(node, 1, 1))
                    .extracting(LongLivedClient::reason)
                    .isEqualTo("UNAVAILABLE NAMESPACE_CLOSING");
            lastCheck.release();

            gateway.sweepIdleNamespaces();
            assertThat(trial()).isEmpty();
        }
    }

    @Test
    @Tag("e2e")
    void e7_aRenewalDuringTheLastCheck_isRefused_andSucceedsOnceTheDeletionIsCanceled() throws Exception {
        startAndEnroll().close();
        holdTheLastCheck();
        assertThat(key.renew(gateway, "node/1").message()).contains("about to be deleted");
        lastCheck.release();

        gateway.sweepIdleNamespaces();
        assertThat(key.renew(gateway, "node/1").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void e7_aRestartOrARestore_restartsTheTimer_evenDuringTheLastCheck(boolean isRestore) throws Exception {
        startAndEnroll().close();
        holdTheLastCheck();
        gateway.close();
        lastCheck.isArmed = false;
        if (isRestore) {
            String backup = dir.resolve("backup.zip").toString();
            BackupCommands.run(0, builder, "backup", backup);
            Files.move(dir.resolve("data"), dir.resolve("old-data"));
            BackupCommands.run(0, builder, "restore", backup);
        }
        gateway = builder.start();

        gateway.sweepIdleNamespaces();
        assertThat(trial().orElseThrow().closingSince()).isEmpty();
        assertDeletedAfter(60);
    }

    private GatewayBuilder clustered(String name) {
        return GatewayBuilder.in(dir.resolve(name))
                .onEtcd()
                .enrollment()
                .options("--peer-port=0", "--cluster-lease-ttl=60s", AdminCli.TOKEN_OPTION);
    }

    @Test
    @Tag("long")
    void e7_renewalsAtAStandbyCount_andATakeoverDuringTheLastCheckRestartsTheTimer() throws Exception {
        Duration idleTime = Duration.ofSeconds(15);
        try (InProcessGateway owner =
                clustered("a").wrapStore(HoldingStore::new).start()) {
            owner.awaitTakeover(Instant.EPOCH);
            gateway = clustered("b").certs(owner.certs()).start();
            lastCheck.isArmed = true;
            String token = AdminCli.at(gateway)
                    .ok("namespace create trial --delete-when-idle 15s --join-token")
                    .out();
            EnrollmentClient.Reply credentials = key.enroll(gateway, JoinToken.parse(token.strip()));
            long enrolledAt = System.nanoTime();
            await().pollInterval(Duration.ofSeconds(1)).until(() -> {
                assertThat(key.renew(gateway, "node/1").status()).isEqualTo(200);
                return System.nanoTime() - enrolledAt > idleTime.plusSeconds(3).toNanos();
            });

            lastCheck.awaitReached();
            try (MemberChannel node = credentials.connect(gateway)) {
                assertThatThrownBy(() -> NodeCalls.register(node, 1, 1)).hasMessageContaining("about to be deleted");
            }
            long stoppedAt = System.nanoTime();
            owner.shutDown();
            await().until(() -> trial().orElseThrow().closingSince().isEmpty());
            await().until(() -> trial().isEmpty());
            assertThat(Duration.ofNanos(System.nanoTime() - stoppedAt)).isGreaterThan(idleTime);
        }
    }
}
