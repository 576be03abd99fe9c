package io.rollcall.server.app;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.admin.AdminConsole;
import io.rollcall.server.admin.backend.advice.NamespaceIssues;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.ReportLeader;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.enroll.Rollout;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import io.rollcall.server.tenant.namespace.TestNamespaces;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A gateway inside the test JVM. Its monotonic clock is stopped, so that no lease expires by itself. */
public final class TestGateway implements AutoCloseable {
    private static final int WATCHDOG_SECONDS = 600;

    public final TestTicker ticker = new TestTicker();
    public final FakeFreshness freshness = new FakeFreshness();
    public final Registry registry;
    public final Audit audit;
    public final Alarms alarms;
    public final AdminConsole console;
    public final Clock clock = ((InstantSource) this::now).withZone(ZoneOffset.UTC);
    private final Gateway gateway;
    private volatile Duration offset = Duration.ZERO;
    private volatile Instant stoppedAt;
    private volatile Runnable onSummary;

    public TestGateway(GatewayConfig config, RecordStore records, AdminConsole.Timing timing) throws IOException {
        // The members of a cluster need real time for their elections.
        boolean isClustered = !config.get(Setting.ETCD_ENDPOINTS).isEmpty();
        Dependencies dependencies = new Dependencies();
        dependencies.clock = clock;
        dependencies.ticker = isClustered ? Ticker.systemTicker() : ticker;
        dependencies.storeDecorator = isClustered ? store -> store : this::withFreshness;
        dependencies.recordDecorator = _ -> records;
        dependencies.watchdogLimit = WATCHDOG_SECONDS;
        dependencies.consoleTiming = timing;
        dependencies.sampleInterval = Duration.ofDays(1); // A timer's samples would shift those that a test adds.
        gateway = Gateway.start(config, dependencies);
        registry = gateway.nodes.registry();
        audit = gateway.gateways.cluster().audit();
        alarms = gateway.base.alarms();
        console = gateway.admin.console();
        // The options of the test JVM raise an alarm at startup.
        alarms.all().forEach(alarm -> alarms.clear(alarm.subject()));
    }

    /** Creates namespaces as {@code rollcall namespace apply} does, but without an audit record. */
    public void apply(List<NamespaceConfig> namespaces) throws IOException {
        try {
            for (NamespaceConfig namespace : namespaces) {
                gateway.tenants
                        .editor()
                        .apply(
                                TestNamespaces.toApply(TestNamespaces.documentOf(namespace)),
                                NamespaceEditor.Step.STORE,
                                (_, _) -> List.of());
            }
        } catch (ChangeRefusedException e) {
            throw new AssertionError(e);
        }
        gateway.tenants.imports().checkExpiry();
    }

    private RegistryStore withFreshness(RegistryStore store) {
        return new ForwardingStore(store) {
            @Override
            public Freshness freshness() {
                return freshness;
            }
        };
    }

    /** Submits a leader report and records it as the reporter's claim, as the node API does. */
    public void report(NamespaceRegistry namespace, ReportLeader report) {
        gateway.nodes
                .claims()
                .recordReport(namespace, report, namespace.submit(report).join());
    }

    /** Stores the changed runs now. The gateway would do so within a second, and then announce a change. */
    public void storeRuns() {
        gateway.adminListeners.runs().flush().join();
    }

    /** Adds samples to the history, each with a latency of 1.7 ms. */
    public void sample(int count) {
        for (int i = 0; i < count; i++) {
            gateway.adminListeners.lastHour().sample(() -> 1_700);
        }
    }

    private Instant now() {
        Runnable hook = onSummary;
        if (hook != null && isSummarizing()) {
            hook.run();
        }
        return (stoppedAt == null ? Instant.now() : stoppedAt).plus(offset);
    }

    /** The incident recorder also finds issues, on its own thread, but it does not use the facade. */
    private static boolean isSummarizing() {
        List<String> callers = StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .takeWhile(name -> !name.equals(LastRefusals.class.getName()))
                        .toList());
        return callers.contains(NamespaceIssues.class.getName()) && callers.contains(AdminFacade.class.getName());
    }

    /**
     * Runs {@code hook} whenever the console summarizes a namespace, for which it reads the clock once outside the
     * refusals.
     */
    public void onSummary(Runnable hook) {
        onSummary = hook;
    }

    /** Makes the next {@code count} summaries of a namespace throw. */
    public void failSummaries(int count) {
        AtomicInteger remaining = new AtomicInteger(count);
        onSummary(() -> {
            if (remaining.getAndDecrement() > 0) {
                throw new IllegalStateException("simulated failure");
            }
        });
    }

    public void stopWallClock() {
        stoppedAt = Instant.now();
    }

    public void advanceWallClock(Duration time) {
        offset = offset.plus(time);
    }

    /** Does now what a timer does every ten seconds, such as deleting the identities of deleted namespaces. */
    public void maintainEnrollment() {
        gateway.tenants.enrollment().maintain();
    }

    public Rollout rollout() {
        return gateway.tenants.enrollment().rollout().orElseThrow();
    }

    public String address() {
        return gateway.address();
    }

    /** Advances both clocks in steps, because the lease sweeper would take one long step for a pause. */
    public void passSeconds(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            ticker.advance(Duration.ofMillis(100));
            advanceWallClock(Duration.ofMillis(100));
            gateway.nodes.sweeper().sweepNow().join();
        }
    }

    @Override
    public void close() throws IOException {
        gateway.close();
    }
}
