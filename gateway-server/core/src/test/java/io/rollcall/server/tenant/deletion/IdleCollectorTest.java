package io.rollcall.server.tenant.deletion;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.audit.AuditTrailFixture;
import io.rollcall.server.tenant.authority.Authorities;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.authority.MasterKey;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.identity.Identities;
import io.rollcall.server.tenant.identity.RenewalLog;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.namespace.TestNamespaces;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.team.Teams;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.server.testing.TestOwnership;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the steps between the verdict that a namespace is idle and its deletion. Each test starts with a namespace that
 * has just reached its idle time, so that the next sweep begins to delete it.
 */
class IdleCollectorTest extends AuditTrailFixture {
    private static final NamespaceName NAME = new NamespaceName("scratch");
    private static final Duration IDLE_TIME = Duration.ofSeconds(10);

    private enum Stage {
        OPEN,
        CLOSING,
        DELETED
    }

    private final FakeRegistryStore commits = new FakeRegistryStore();

    /** The marks that all other gateways have seen. */
    private final Set<String> acknowledged = new HashSet<>();

    private boolean hasPeers;

    /** Runs when the gateway next catches up with the store, and returns whether it has succeeded. */
    private Callable<Boolean> nextCatchUp = () -> true;

    private RegistryStore.Follower follower;
    private Registry registry;
    private NamespaceRegistry nodes;
    private Namespaces records;
    private EnrollmentState enrollment;
    private BasePart base;
    private NamespaceDeleter deleter;
    private IdleCollector collector;

    /** A store that other gateways also change, so that this gateway can lag behind it or lose its ownership. */
    private final class SharedStore extends ForwardingStore implements Freshness {
        SharedStore() {
            super(commits);
        }

        @Override
        public void follow(Follower newFollower) {
            follower = newFollower;
            super.follow(newFollower);
        }

        @Override
        public Freshness freshness() {
            return this;
        }

        @Override
        public Duration age() {
            return Duration.ZERO;
        }

        @Override
        public boolean isBehind() {
            return false;
        }

        @Override
        public CompletableFuture<Boolean> catchUp() {
            Callable<Boolean> once = nextCatchUp;
            nextCatchUp = () -> true;
            try {
                return CompletableFuture.completedFuture(once.call());
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    @BeforeEach
    void startWithAnIdleNamespace() throws Exception {
        DamagedRecords store = new DamagedRecords(new TestNamespaces.Store());
        GatewayBudget budget = TestQuotas.unlimitedBudget();
        enrollment = enrollmentIn(store, budget);
        records = enrollment.namespaces().records();
        registry = Registry.open(new SharedStore(), new DiscardingAuditSink(), List.of(), List.of(), clock, ticker);
        // A deletion needs neither the configuration nor the gateway's threads.
        Alarms alarms = new Alarms(clock, _ -> {});
        base = new BasePart(null, null, alarms, _ -> {}, null, null, budget.tenants(), clock, ticker);
        Deletions deletions = new Deletions(base, store, registry, log.audit, budget);
        deleter = new NamespaceDeleter(
                deletions,
                records,
                new Teams(store, records, budget, new SecureRandom()),
                registry,
                new CertificateBlocklist(store, budget),
                store,
                clock);
        collector = newCollector();
        createThrowaway(NAME);
        nodes = registry.of(NAME);
        assertThat(sweep()).isEqualTo(Stage.OPEN);
        elapse(IDLE_TIME);
    }

    @AfterEach
    void closeRegistry() {
        commits.releaseHeldCommit();
        registry.close();
    }

    @Test
    void e7_anIdleNamespace_isDeleted_andTheAuditLogGivesTheCause() throws Exception {
        assertThat(sweep()).isEqualTo(Stage.DELETED);

        assertThat(log.with("message", "idle for 10s")).hasSize(1);
    }

    @Test
    void e7_aNamespaceThatIsNotIdle_isNeverMarked() throws Exception {
        enrollANode();
        nextCatchUp = () -> false; // If the sweep marks the namespace, this failure leaves the mark in place.

        assertThat(sweep()).isEqualTo(Stage.OPEN);
    }

    @Test
    void e7_aClosingNamespace_refusesRegistrations() throws Exception {
        hasPeers = true;
        assertThat(sweep()).isEqualTo(Stage.CLOSING);

        assertRefusesRegistrations();
    }

    /** A deletion removes the record shortly before the registry stops serving the namespace. */
    @Test
    void e7_aNamespaceWithoutARecord_refusesRegistrations() throws Exception {
        Registrations.register(nodes, 2, 22);

        records.remove(NAME.value(), records.find(NAME.value()).orElseThrow(), List.of());

        assertRefusesRegistrations();
    }

    @Test
    void e7_theDeletion_waitsUntilTheOtherGatewaysHaveSeenTheMark() throws Exception {
        hasPeers = true;
        assertThat(sweep()).isEqualTo(Stage.CLOSING);
        elapse(Duration.ofSeconds(30));
        assertThat(sweep()).isEqualTo(Stage.CLOSING);

        acknowledged.addAll(collector.marks());

        assertThat(sweep()).isEqualTo(Stage.DELETED);
    }

    @Test
    void e7_ifAnotherGatewayNeverSeesTheMark_theNamespaceReopens() throws Exception {
        hasPeers = true;
        for (int i = 0; i < 3; i++) {
            assertThat(sweep()).isEqualTo(Stage.CLOSING);
            elapse(Duration.ofSeconds(16));
        }

        assertThat(sweep()).isEqualTo(Stage.OPEN);
        Registrations.register(nodes, 1, 11);
    }

    @Test
    void e7_theAcknowledgmentOfAnEarlierAttempt_doesNotCount() throws Exception {
        hasPeers = true;
        assertThat(sweep()).isEqualTo(Stage.CLOSING);
        acknowledged.addAll(collector.marks());
        enrollANode();
        assertThat(sweep()).isEqualTo(Stage.OPEN);

        elapse(IDLE_TIME);

        assertThat(sweep()).isEqualTo(Stage.CLOSING);
    }

    @Test
    void e7_aRegistrationInProgress_cancelsTheDeletion() throws Exception {
        commits.holdNextCommit();
        CompletableFuture<?> registration = nodes.submit(Registrations.command(1, 11));
        commits.awaitHeldCommit();

        FutureTask<Stage> sweep = new FutureTask<>(this::sweep);
        Thread sweeper = new Thread(sweep);
        sweeper.start();
        await().until(() -> sweep.isDone() || sweeper.getState() == Thread.State.TIMED_WAITING);
        commits.releaseHeldCommit();

        assertThat(sweep.get()).isEqualTo(Stage.OPEN);
        registration.join();
    }

    @Test
    void e7_anEnrollmentAtAnotherGateway_cancelsTheDeletion() throws Exception {
        nextCatchUp = () -> {
            enrollANode();
            return true;
        };

        assertThat(sweep()).isEqualTo(Stage.OPEN);
    }

    @Test
    void e7_aGatewayThatCannotCatchUp_reopensTheNamespace() throws Exception {
        nextCatchUp = () -> false;

        assertThat(sweep()).isEqualTo(Stage.CLOSING);
        assertThat(sweep()).isEqualTo(Stage.OPEN);
    }

    @Test
    void e7_aGatewayThatCannotConfirmItsOwnership_deletesNothing() throws Exception {
        TestOwnership lost = new TestOwnership(Duration.ZERO);
        lost.confirmed().completeExceptionally(NamespaceRegistry.notOwner());
        follower.promoted(0, lost);
        // The writer applies the promotion later, and might execute the sweep's command first.
        CompletableFuture<Void> promoted = new CompletableFuture<>();
        follower.whenApplied(() -> promoted.complete(null));
        promoted.join();

        assertThat(sweep()).isEqualTo(Stage.CLOSING);
    }

    @Test
    void e7_afterANewOwnerHasRemovedTheMark_thePreviousOwnerDeletesNothing() throws Exception {
        nextCatchUp = () -> {
            newCollector().sweep();
            return true;
        };

        assertThat(sweep()).isEqualTo(Stage.OPEN);

        log.flush();
        assertThat(log.with("reason", "FAILED")).hasSize(1);
    }

    @Test
    void e7_aStandbyLeavesTheNamespaceOpen_andCountsFromZeroAfterATakeover() throws Exception {
        follower.demoted(0).join();
        assertThat(sweep()).isEqualTo(Stage.OPEN);

        follower.promoted(0, Ownership.PERMANENT);
        await().until(nodes::isOwner);
        assertThat(sweep()).isEqualTo(Stage.OPEN);

        elapse(IDLE_TIME);
        assertThat(sweep()).isEqualTo(Stage.DELETED);
    }

    private EnrollmentState enrollmentIn(DamagedRecords store, GatewayBudget budget) throws IOException {
        SecureRandom random = new SecureRandom();
        MasterKey key = MasterKey.load(Files.writeString(temp.resolve("master.key"), MasterKey.generate(random)));
        ManagedNamespaces namespaces = new ManagedNamespaces(
                new Namespaces(store, (_, _, _) -> {}, budget, clock),
                Optional.of(new Authorities(key, clock)),
                () -> "example.org",
                random,
                clock);
        JoinTokens tokens = new JoinTokens(store, budget, _ -> {}, random, clock);
        Identities identities = new Identities(store, tokens, budget, _ -> {}, _ -> {}, clock);
        return new EnrollmentState(namespaces, tokens, identities, new RenewalLog(identities, Instant.MIN), store);
    }

    private void createThrowaway(NamespaceName name) throws Exception {
        Administrator admin = new Administrator("admin", List.of());
        NamespaceSettings settings = NamespaceSettings.NONE.with(NamespaceKey.DELETE_WHEN_IDLE, IDLE_TIME);
        records.put(null, enrollment.namespaces().draft(admin, name, settings), Map.of(), List.of());
        registry.serve(name);
    }

    private IdleCollector newCollector() {
        return new IdleCollector(
                base, enrollment, registry, deleter, log.audit, mark -> !hasPeers || acknowledged.contains(mark));
    }

    private void enrollANode() throws IOException {
        Instant now = clock.instant();
        var namespace = enrollment.namespaces().find(NAME.value()).orElseThrow().ref();
        EnrolledIdentity identity = new EnrolledIdentity(
                namespace, IdentityName.node(1), "key", null, null, null, null, false, null, now, now, 1, "", null);
        enrollment.identities().put(null, identity);
    }

    private void elapse(Duration time) {
        clock.advance(time);
        ticker.advance(time);
    }

    /** Runs one sweep, and returns the stage that the namespace has reached. */
    private Stage sweep() throws InterruptedException {
        collector.sweep();
        if (records.find(NAME.value()).isEmpty()) {
            return Stage.DELETED;
        }
        return collector.marks().isEmpty() ? Stage.OPEN : Stage.CLOSING;
    }

    private void assertRefusesRegistrations() {
        assertThatThrownBy(() -> Registrations.register(nodes, 1, 11))
                .cause()
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.NAMESPACE_CLOSING));
    }
}
