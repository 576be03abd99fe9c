package io.rollcall.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.admin.Certificates;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestEnrollment;
import io.rollcall.server.admin.Waiting;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditReader.ListedRecord;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.store.audit.TestLog;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that real gateways, on a moved wall clock, forget the names of deleted namespaces. */
class DeletedNamesTest {
    private static final Administrator ADMIN = new Administrator("ana", List.of());
    private static final NamespaceName JOB = new NamespaceName("job");
    private static final Duration AFTER_RETENTION = Duration.ofDays(31);

    private static Path configuration;

    @TempDir
    private Path dir;

    private final Map<String, String> options = new HashMap<>(Map.of("store", "sqlite"));
    private final List<Running> started = new ArrayList<>();
    private volatile Duration elapsed = Duration.ZERO;

    @BeforeAll
    static void writeConfiguration(@TempDir Path shared) throws IOException {
        DevCerts certs = DevCerts.in(shared);
        certs.issue(List.of(NodeRange.of("alpha", 1, 1)));
        configuration = TestSettings.withoutNamespaces(certs.configuration());
    }

    @AfterEach
    void stopGateways() throws IOException {
        for (Running running : started) {
            running.gateway.close();
        }
    }

    @Test
    void aDeletedName_isForgottenAfterTheRetention_andIsThenReusedAtAHigherRevision() throws Exception {
        forgetAndReuse();
    }

    @Test
    @Tag("e2e")
    void onEtcd_aDeletedName_isForgottenAndReusedToo() throws Exception {
        use("etcd");
        forgetAndReuse();
    }

    private void forgetAndReuse() throws Exception {
        Running gateway = new Running("a");
        NamespaceName kept = new NamespaceName("kept");
        gateway.run(JOB, 1);
        long keptRevision = gateway.run(kept, 1).revision();
        long last = gateway.delete(JOB);

        gateway.collectAfter(Duration.ofDays(29));
        assertThat(gateway.traces(JOB)).containsExactly("record", "registry", "tenant", "chain");
        NamespaceName recent = new NamespaceName("recent");
        gateway.run(recent, 1);
        gateway.delete(recent);
        gateway.collectAfter(Duration.ofDays(2));
        assertThat(gateway.traces(JOB)).isEmpty();
        gateway.assertLogVerifies();
        // The store still has this name, at a revision below the one at which its next namespace begins.
        long recentRevision = gateway.run(recent, 2).revision();

        gateway = gateway.restart();
        assertThat(gateway.traces(JOB)).isEmpty();
        assertThat(gateway.state(recent).revision()).isEqualTo(recentRevision);
        assertThat(gateway.state(kept).revision()).isEqualTo(keptRevision);
        assertThat(gateway.create(JOB).state().revision()).isGreaterThan(last);
        long reused = gateway.register(JOB, 2).revision();

        gateway = gateway.restart();
        assertThat(gateway.state(JOB).revision()).isEqualTo(reused);
        assertThat(gateway.state(kept).nodes().size()).isOne();
        gateway.assertLogVerifies();
    }

    @Test
    void aName_isKeptWhileItsCredentialsCanBeValid_evenIfItsAuditRecordsHaveExpired() throws Exception {
        options.put("audit-retention", "1h");
        Running gateway = new Running("a");
        gateway.run(JOB, 1);
        gateway.delete(JOB);

        gateway.collectAfter(Duration.ofDays(6));
        assertThat(gateway.traces(JOB)).containsExactly("record", "registry", "tenant");
        gateway.collectAfter(Duration.ofDays(2));
        assertThat(gateway.traces(JOB)).isEmpty();
    }

    @Test
    @Tag("e2e")
    void i1_aGatewayThatWasStoppedWhileANameWasForgotten_servesNoneOfItsDataOrEvents() throws Exception {
        use("etcd");
        options.put("audit-retention", "365d");
        Running absent = new Running("absent");
        absent.run(JOB, 1);
        absent.log(JOB, "old secret");
        assertThat(absent.tenantEvents(JOB)).contains("old secret");
        absent.gateway.close();

        options.remove("audit-retention");
        Running other = new Running("other");
        long last = other.delete(JOB);
        other.collectAfter(AFTER_RETENTION);
        assertThat(other.traces(JOB)).isEmpty();
        options.put("audit-retention", "365d");
        // The gateway must not mistake the missing key for a rollback of etcd.
        absent = absent.restart();
        assertThat(absent.registry.names()).doesNotContain(JOB);
        absent.gateway.close();
        other.run(JOB, 2);

        absent = absent.restart();
        absent.log(JOB, "new event");
        assertThat(absent.state(JOB).revision()).isGreaterThan(last);
        assertThat(absent.state(JOB).nodes().values())
                .map(node -> node.id().value())
                .containsExactly(2);
        assertThat(absent.tenantEvents(JOB)).contains("new event").doesNotContain("old secret");
        assertThat(String.join("", absent.auditRecords())).contains("old secret");
    }

    @Test
    @Tag("e2e")
    void twoGateways_forgetAName_andAgreeOnTheRevisionsOfItsSuccessors() throws Exception {
        use("etcd");
        List<Running> both = List.of(new Running("a"), new Running("b"));
        Running first = both.get(0);
        first.create(JOB);
        for (int round = 0; round < 3; round++) {
            // The namespace of the second round is deleted before it has ever been written to the registry.
            if (round != 1) {
                Waiting.await().ignoreExceptions().until(() -> ownerOfJob(both).register(JOB, 1) != null);
            }
            Waiting.await()
                    .ignoreExceptions()
                    .until(() -> first.state(JOB).revision()
                            == both.get(1).state(JOB).revision());
            long last = first.delete(JOB);
            elapsed = elapsed.plus(AFTER_RETENTION);
            Waiting.await().untilAsserted(() -> {
                for (Running gateway : both) {
                    gateway.collectAfter(Duration.ZERO);
                }
                assertThat(both)
                        .allSatisfy(gateway -> assertThat(gateway.traces(JOB)).doesNotContain("record", "registry"));
            });
            assertThat(first.create(JOB).state().revision()).isGreaterThan(last);
        }
    }

    private static Running ownerOfJob(List<Running> gateways) {
        return gateways.stream()
                .filter(gateway -> gateway.registry.owns(JOB))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void i1_aGatewayThatLearnsOfANewNamespaceFirst_neverServesTheOldDataUnderIt() throws Exception {
        Running gateway = new Running("a");
        long last = gateway.run(JOB, 1).revision();
        gateway.registry
                .runtime(JOB)
                .get(AtomicInteger.class, AtomicInteger::new)
                .set(7);
        gateway.log(JOB, "old secret");
        NamespaceBudget budget = gateway.gateway.tenants.quotas().budget().of(JOB);
        budget.openConnection();

        // This is all that a frozen gateway sees of a deletion that has been forgotten, until it reloads the registry.
        String old = gateway.gateway.tenants.records().get(Kind.NAMESPACE, "job");
        String next = old.replace(gateway.idOf(JOB), "successor")
                .replace("\"first_revision\":0", "\"first_revision\":" + (last + 2));
        gateway.gateway.tenants.records().commit(List.of(new Change(Kind.NAMESPACE, "job", old, next)));
        gateway.gateway.tenants.namespaces().findLatest("job");
        gateway.gateway.tenants.updater().served().update();
        gateway.log(JOB, "old connection closed");
        budget.closeConnection();
        gateway.gateway.tenants.updater().served().update();
        gateway.log(JOB, "new event");

        assertThat(gateway.registry.find(JOB)).isEmpty();
        assertThat(gateway.registry.runtime(JOB).get(AtomicInteger.class, AtomicInteger::new))
                .hasValue(0);
        assertThat(gateway.tenantEvents(JOB)).contains("new event").doesNotContain("old secret", "old connection");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "etcd"})
    @Tag("long")
    void after5000Names_theHeapTheStoreAndTheCheckpoints_areBackNearTheirEarlierSize(String store) throws Exception {
        use(store);
        Running gateway = new Running("a");
        // The first names fill the caches that have a fixed size, such as the JDK's cache of parsed certificates.
        gateway.runJobs("warmup", 1_000);
        Sizes before = gateway.sizesAfterRetention("before");

        gateway.runJobs("job", 5_000);
        Sizes deleted = gateway.sizes("deleted");
        Sizes after = gateway.sizesAfterRetention("forgotten");

        assertThat(deleted.heap()).isGreaterThan(before.heap() + (2 << 20));
        assertThat(after.heap()).isLessThan(before.heap() + (deleted.heap() - before.heap()) / 4);
        assertThat(after.records()).isLessThan(before.records() + 1_000);
        assertThat(after.registries()).isEqualTo(before.registries());
        assertThat(after.checkpoint()).isLessThan(before.checkpoint() + 100);
        gateway.assertLogVerifies();
        assertThat(gateway.restart().registry.names()).isEmpty();
    }

    /** The sizes of the heap, the stored records and the latest checkpoint are in bytes. */
    private record Sizes(long heap, long records, int registries, int checkpoint) {}

    private void use(String store) {
        if (store.equals("etcd")) {
            options.putAll(GatewayFixture.clusterOptions());
        }
    }

    private final class Running {
        final Gateway gateway;
        final Registry registry;
        private final Audit audit;
        private final String directory;

        Running(String directory) throws Exception {
            this.directory = directory;
            if (!options.containsKey("master-key-file")) {
                options.putAll(TestEnrollment.options(dir));
                Certificates certificates = Certificates.writeTo(dir, "EC");
                options.put("tls-certificate", certificates.chain().toString());
                options.put("tls-key-file", certificates.key().toString());
                options.putAll(Map.of("port", "0", "console-port", "0"));
            }
            options.put("data-dir", dir.resolve(directory).toString());
            Dependencies dependencies = new Dependencies();
            // A gateway starts at the real time, because it refuses to start with an expired certificate.
            AtomicBoolean isStarted = new AtomicBoolean();
            dependencies.clock = ((InstantSource) () -> Instant.now().plus(isStarted.get() ? elapsed : Duration.ZERO))
                    .withZone(ZoneOffset.UTC);
            dependencies.watchdogLimit = 600;

            gateway = Gateway.start(ConfigReader.read(configuration, options), dependencies);
            isStarted.set(true);
            registry = gateway.nodes.registry();
            audit = gateway.gateways.cluster().audit();
            started.add(this);
        }

        Running restart() throws Exception {
            gateway.close();
            return new Running(directory);
        }

        NamespaceRegistry create(NamespaceName name) throws Exception {
            NamespaceDocument document = new NamespaceDocument(name, NamespaceSettings.NONE);
            gateway.tenants
                    .editor()
                    .apply(
                            new NamespaceEditor.Request(
                                    ADMIN, document, NamespaceEditor.Mode.CREATE, _ -> true, _ -> true, null),
                            NamespaceEditor.Step.STORE,
                            gateway.deletion.deleter()::requireUnused);
            return registry.of(name);
        }

        NamespaceState run(NamespaceName name, int node) throws Exception {
            create(name);
            return register(name, node);
        }

        NamespaceState register(NamespaceName name, int node) {
            awaitOwnership(name);
            // With any other timing, the gateway would soon commit a change of the lease.
            LeaseTiming timing = gateway.base.config().settings().leaseTiming().orElseThrow();
            registry.of(name).submit(Registrations.command(node, 11, timing)).join();
            return state(name);
        }

        private void awaitOwnership(NamespaceName name) {
            if (!registry.owns(name)) {
                Waiting.await().until(() -> registry.owns(name));
            }
        }

        NamespaceState state(NamespaceName name) {
            return registry.of(name).state();
        }

        String idOf(NamespaceName name) {
            return gateway.tenants.namespaces().find(name.value()).orElseThrow().id();
        }

        /** Returns the name's last revision. */
        long delete(NamespaceName name) throws Exception {
            if (!gateway.deletion.deleter().delete(ADMIN, name)) {
                Waiting.await()
                        .until(() -> gateway.deletion.deleter().unserved().isEmpty());
            }
            return registry.revision(name);
        }

        /** Runs the jobs concurrently, because each deletion waits for the gateway's next poll. */
        void runJobs(String prefix, int count) throws Exception {
            ExecutorService threads = Executors.newFixedThreadPool(32);
            try {
                List<Future<Long>> jobs = new ArrayList<>();
                for (int i = 0; i < count; i++) {
                    NamespaceName name = new NamespaceName(prefix + i + "-run");
                    jobs.add(threads.submit(() -> {
                        run(name, 1);
                        return delete(name);
                    }));
                }
                for (Future<Long> job : jobs) {
                    job.get();
                }
            } finally {
                threads.shutdownNow();
            }
        }

        void collectAfter(Duration time) throws Exception {
            // Expired records are deleted only once after the clock has jumped, and the gateway's timer may be first to
            // do that. Write the queued records before the jump, and let a deletion that is in progress finish.
            TestLog.maintain(audit);
            elapsed = elapsed.plus(time);
            TestLog.maintain(audit);
            gateway.deletion.forgetNamesNow().get();
        }

        /** Returns the places in which the gateway still has the name. */
        List<String> traces(NamespaceName name) throws IOException {
            Map<String, Boolean> places = new LinkedHashMap<>();
            places.put("record", gateway.tenants.records().get(Kind.NAMESPACE_DELETION, name.value()) != null);
            places.put("registry", registry.names().contains(name));
            places.put("tenant", gateway.base.tenants().isDeleted(name.value()));
            places.put("chain", audit.reader().namespaceChains().contains(name.value()));
            return places.keySet().stream().filter(places::get).toList();
        }

        void log(NamespaceName name, String message) throws IOException {
            audit.trail()
                    .record(AuditEvent.of(gateway.base.clock().instant(), AuditEvent.Kind.REFUSAL)
                            .in(name)
                            .with("message", message));
        }

        /** Returns the text of the audit records that the console lets the namespace's users read. */
        String tenantEvents(NamespaceName name) throws IOException {
            long after = audit.reader().lastNumberOfEarlier(name.value(), idOf(name));
            return audit
                    .reader()
                    .listedBefore(
                            after,
                            Long.MAX_VALUE,
                            "",
                            List.of(name.value()),
                            EnumSet.allOf(AuditEvent.Category.class),
                            100)
                    .stream()
                    .map(ListedRecord::text)
                    .toList()
                    .toString();
        }

        List<String> auditRecords() throws IOException {
            List<String> texts = new ArrayList<>();
            new AuditSource(dir.resolve(directory)).forEach(texts::add);
            return texts;
        }

        void assertLogVerifies() throws IOException {
            assertThat(new AuditSource(dir.resolve(directory)).verify(null, _ -> {}))
                    .isEmpty();
            assertThat(String.join("", auditRecords())).doesNotContain("chain-broken");
        }

        Sizes sizesAfterRetention(String stage) throws Exception {
            collectAfter(AFTER_RETENTION);
            Waiting.await()
                    .atMost(Duration.ofMinutes(5))
                    .until(() -> registry.names().isEmpty());
            collectAfter(Duration.ZERO);
            // The checkpoint that has removed the chains lists them one last time, so measure the next one.
            audit.trail().record(AuditEvent.of(gateway.base.clock().instant(), AuditEvent.Kind.CONFIGURATION));
            return sizes(stage);
        }

        Sizes sizes(String stage) throws Exception {
            TestLog.maintain(audit);
            // The gateway's timer needs two runs to release the budget of a deleted namespace.
            gateway.tenants.updater().served().releaseDeleted();
            gateway.tenants.updater().served().releaseDeleted();
            long records = 0;
            for (Kind kind : Kind.values()) {
                records += gateway.tenants
                        .records()
                        .all(kind, (_, _) -> {})
                        .toString()
                        .length();
            }
            int checkpoint = auditRecords().stream()
                    .filter(text -> text.contains("\"event\":\"checkpoint\""))
                    .reduce((_, later) -> later)
                    .orElseThrow()
                    .length();
            Sizes sizes = new Sizes(liveHeap(stage), records, registry.names().size(), checkpoint);
            System.out.println(options.get("store") + ", " + stage + ": " + sizes);
            return sizes;
        }
    }

    /**
     * Returns the size of the reachable objects, and prints the largest classes, which show what a leak consists of.
     */
    private static long liveHeap(String stage) throws JMException {
        // A full collection may leave dead space in place, which the histogram counts as int arrays. Every fourth one
        // compacts the heap completely (-XX:MarkSweepAlwaysCompactCount).
        List<String> histograms = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            histograms.add((String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()}));
        }
        String histogram = Collections.min(histograms, Comparator.comparingLong(DeletedNamesTest::totalBytes));
        histogram.lines().limit(150).forEach(line -> System.out.println(stage + line));
        return totalBytes(histogram);
    }

    private static long totalBytes(String histogram) {
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ')).strip());
    }
}
