package io.rollcall.server.registry;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a change is written to the audit log before it takes effect. The tests check the order in which the
 * writer logs the change, commits it, notifies the listeners and replies to the caller.
 */
class AuditOrderTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final List<String> order = new CopyOnWriteArrayList<>();
    private final FakeRegistryStore delegate = new FakeRegistryStore();
    private final AtomicInteger auditProbes = new AtomicInteger();
    private final AtomicInteger storeProbes = new AtomicInteger();
    private volatile Exception injectedFailure;
    private Registry registry;

    /** Records each call, and throws the failure that the test has injected. */
    private final class RecordingAuditSink implements AuditSink {
        @Override
        public void recordIntent(List<CommandOutcome> outcomes) throws IOException {
            outcomes.forEach(outcome -> order.add("intended " + outcome.name()));
            if (injectedFailure instanceof RuntimeException bug) {
                throw bug;
            }
            if (injectedFailure instanceof IOException failure) {
                throw failure;
            }
        }

        @Override
        public void retract() {
            order.add("retracted");
        }

        @Override
        public void recordRefusal(CommandOutcome outcome) {
            order.add("refused " + outcome.name());
        }

        @Override
        public void probe() throws IOException {
            auditProbes.incrementAndGet();
            if (injectedFailure instanceof IOException failure) {
                throw failure;
            }
        }
    }

    private final class RecordingStore extends ForwardingStore {
        RecordingStore() {
            super(delegate);
        }

        @Override
        public void commit(List<NamespaceChanges> batch) throws IOException {
            order.add("committing");
            delegate.commit(batch);
            order.add("committed");
        }

        @Override
        public void probe() throws IOException {
            storeProbes.incrementAndGet();
            super.probe();
        }
    }

    @BeforeEach
    void open() throws Exception {
        RegistryListener watcher = new RegistryListener() {
            @Override
            public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {}

            @Override
            public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
                order.add("seen");
            }
        };
        registry = Registry.open(
                new RecordingStore(),
                new RecordingAuditSink(),
                List.of(ALPHA),
                List.of(watcher),
                Clock.systemUTC(),
                System::nanoTime);
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private void register(int node, long incarnation) {
        Registrations.register(registry.of(ALPHA), node, incarnation);
        order.add("answered");
    }

    private void assertRefused(Refusal expected, int node) {
        assertThatThrownBy(() -> register(node, node))
                .cause()
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(expected));
    }

    @Test
    void d2_aChange_isAudited_thenCommitted_thenPublished_thenAcknowledged() {
        register(1, 11);
        assertThat(order).containsExactly("intended RegisterNode", "committing", "committed", "seen", "answered");
    }

    @Test
    void aChangeThatCannotBeAudited_isNeitherCommittedNorRetracted() {
        injectedFailure = new IOException("disk full");
        assertRefused(Refusal.AUDIT_UNAVAILABLE, 1);
        assertThat(order).containsExactly("intended RegisterNode");
        assertThat(registry.storeHealth().isWritable()).isFalse();
        injectedFailure = null;
        await().until(() -> registry.storeHealth().isWritable());
        register(1, 11);
        assertThat(order).endsWith("intended RegisterNode", "committing", "committed", "seen", "answered");
    }

    @Test
    void aBugInTheAuditSink_refusesTheChange_butDoesNotStopTheWriter() {
        injectedFailure = new IllegalStateException("simulated bug");
        assertRefused(Refusal.AUDIT_UNAVAILABLE, 1);
        assertThat(order).containsExactly("intended RegisterNode");
        injectedFailure = null;
        register(1, 11);
        assertThat(order).contains("answered");
    }

    @Test
    void aFailedCommit_isRetractedOnce_andNothingIsAuditedWhileTheStoreIsFailing() {
        delegate.setFailing(true);
        assertRefused(Refusal.STORE_UNAVAILABLE, 1);
        assertThat(order).containsExactly("intended RegisterNode", "committing", "retracted");
        assertRefused(Refusal.STORE_UNAVAILABLE, 2);
        assertThat(order).hasSize(3);
        delegate.setFailing(false);
        register(3, 33);
        assertThat(order.subList(3, order.size()))
                .containsExactly("intended RegisterNode", "committing", "committed", "seen", "answered");
    }

    /**
     * Asserts that the store is still reported as unwritable after a health probe. Waits for two probes, because the
     * start of the second probe proves that the result of the first has been recorded.
     */
    private void assertStaysUnwritable(AtomicInteger probes) {
        int before = probes.get();
        await().until(() -> probes.get() >= before + 2);
        assertThat(registry.storeHealth().isWritable()).isFalse();
    }

    @Test
    void d3_anAuditLogThatKeepsFailing_staysUnwritable() {
        injectedFailure = new IOException("disk full");
        assertRefused(Refusal.AUDIT_UNAVAILABLE, 1);
        assertStaysUnwritable(auditProbes);
    }

    /** The writer of a standby is never idle while other gateways keep committing. */
    @Test
    void aWriterThatIsNeverIdle_noticesThatTheAuditLogHasRecovered() throws IOException {
        AtomicLong nanos = new AtomicLong();
        SteppedRegistry busy = new SteppedRegistry(
                new FakeRegistryStore(), new RecordingAuditSink(), List.of(ALPHA), List.of(), nanos::get);
        NamespaceRegistry alpha = busy.registry().of(ALPHA);
        injectedFailure = new IOException("disk full");
        alpha.submit(Registrations.command(1, 11));
        busy.turn();
        assertThat(busy.registry().storeHealth().isWritable()).isFalse();

        injectedFailure = null;
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        alpha.submit(Registrations.report(1, 11, 7));
        busy.turn();
        assertThat(busy.registry().storeHealth().isWritable()).isTrue();
    }

    @Test
    void d3_aStoreThatKeepsFailing_staysUnwritable() {
        delegate.setFailing(true);
        assertRefused(Refusal.STORE_UNAVAILABLE, 1);
        assertStaysUnwritable(storeProbes);
    }

    @Test
    void aRejectedReport_isAuditedAsARefusal_notAsAChange() {
        assertThat(Registrations.report(registry.of(ALPHA), 1, 11, 7)).isFalse();
        assertThat(order).containsExactly("refused UpdateLeader");
        register(1, 11);
        order.clear();
        assertThat(Registrations.report(registry.of(ALPHA), 1, 11, 7)).isTrue();
        assertThat(Registrations.report(registry.of(ALPHA), 1, 11, 6)).isFalse();
        assertThat(order)
                .containsExactly("intended UpdateLeader", "committing", "committed", "seen", "refused UpdateLeader");
    }
}
