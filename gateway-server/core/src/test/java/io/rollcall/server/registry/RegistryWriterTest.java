package io.rollcall.server.registry;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the registry's writer thread, including concurrent commands, store failures, unexpected errors and shutdown.
 */
// The timeout needs a separate thread because CompletableFuture.join() ignores interrupts.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RegistryWriterTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");

    private final FakeRegistryStore store = new FakeRegistryStore();

    @Test
    void b1_amongConcurrentRegistrations_exactlyOneBootstraps() throws Exception {
        ExecutorService nodes = Executors.newFixedThreadPool(16);
        try (Registry registry = open()) {
            List<Future<Boolean>> replies = new ArrayList<>();
            for (int id = 1; id <= 200; id++) {
                int node = id;
                replies.add(nodes.submit(() -> Registrations.register(registry.of(ALPHA), node, node)));
            }
            int grants = 0;
            for (Future<Boolean> reply : replies) {
                grants += reply.get() ? 1 : 0;
            }
            assertThat(grants).isEqualTo(1);
            assertThat(registry.of(ALPHA).state().liveCount()).isEqualTo(200);
        } finally {
            nodes.shutdownNow();
        }
    }

    @Test
    void d2_aChangeThatFailsToCommit_isRefused_andNeverVisible() throws Exception {
        try (Registry registry = open()) {
            store.setFailing(true);
            assertThatThrownBy(() -> Registrations.register(registry.of(ALPHA), 1, 11))
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(RefusedException.class)
                    .satisfies(failure -> assertThat(((RefusedException) failure.getCause()).refusal())
                            .isEqualTo(Refusal.STORE_UNAVAILABLE));
            assertThat(registry.of(ALPHA).state().revision()).isZero();
            store.setFailing(false);
            assertThat(Registrations.register(registry.of(ALPHA), 2, 22)).isTrue();
        }
    }

    @Test
    void d3_aFailingStore_isReportedUnwritable_andRecoversAutomatically() throws Exception {
        try (Registry registry = open()) {
            assertThat(registry.storeHealth().isWritable()).isTrue();
            store.setFailing(true);
            assertThatThrownBy(() -> Registrations.register(registry.of(ALPHA), 1, 11))
                    .isInstanceOf(CompletionException.class);
            assertThat(registry.storeHealth().isWritable()).isFalse();
            assertThat(registry.storeHealth().failure())
                    .hasValueSatisfying(failure -> assertThat(failure.reason()).isEqualTo("disk full"));
            store.setFailing(false);
            await().until(() -> registry.storeHealth().isWritable());
            assertThat(registry.storeHealth().failure()).isEmpty();
        }
    }

    /** All tenants share the writer thread, so an error caused by one tenant must not block other tenants' commands. */
    @Test
    void d2_anErrorInACommit_isReportedToItsCallers_andTheNextCommitSucceeds() throws Exception {
        try (Registry registry = open()) {
            store.throwErrorOnNextCommit();
            assertThatThrownBy(() -> Registrations.register(registry.of(ALPHA), 1, 11))
                    .hasCauseInstanceOf(RefusedException.class)
                    .satisfies(failure -> assertThat(((RefusedException) failure.getCause()).refusal())
                            .isEqualTo(Refusal.STORE_UNAVAILABLE));
            assertThat(Registrations.register(registry.of(BETA), 1, 11)).isTrue();
            assertThat(registry.storeHealth().isWritable()).isTrue();
        }
    }

    @Test
    void anErrorInACommand_isReportedToItsCaller_andTheNextCommandRuns() throws Exception {
        try (Registry registry = open()) {
            assertThatThrownBy(() ->
                            registry.of(ALPHA).submit(new CrashingCommand()).join())
                    .hasCauseInstanceOf(StackOverflowError.class);
            assertThat(Registrations.register(registry.of(BETA), 1, 11)).isTrue();
        }
    }

    @Test
    void anErrorInAListener_doesNotPreventTheReply() throws Exception {
        RegistryListener crashingListener = (_, _, _) -> {
            throw new StackOverflowError("in a test");
        };
        try (Registry registry = Registry.open(
                store,
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(crashingListener),
                Clock.systemUTC(),
                System::nanoTime)) {
            assertThat(Registrations.register(registry.of(ALPHA), 1, 11)).isTrue();
            assertThat(Registrations.register(registry.of(ALPHA), 2, 22)).isFalse();
        }
    }

    @Test
    void d3_aCommitThatStallsForOneSecond_makesTheStoreUnwritable() throws Exception {
        TestTicker ticker = new TestTicker();
        StoreHealth health = new StoreHealth(Clock.systemUTC(), ticker);
        health.attemptStarted();
        assertThat(health.isWritable()).isTrue();
        ticker.advance(Duration.ofSeconds(1).minusNanos(1));
        assertThat(health.isWritable()).isTrue();
        ticker.advance(Duration.ofNanos(1));
        assertThat(health.isWritable()).isFalse();
        health.succeeded();
        assertThat(health.isWritable()).isTrue();
    }

    @Test
    void d3_whileACommitHangs_theStoreIsReportedUnwritable() throws Exception {
        TestTicker ticker = new TestTicker();
        try (Registry registry =
                Registry.open(store, new DiscardingAuditSink(), List.of(ALPHA), List.of(), Clock.systemUTC(), ticker)) {
            store.holdNextCommit();
            CompletableFuture<?> reply = registry.of(ALPHA).submit(Registrations.command(1, 11));
            store.awaitHeldCommit();
            assertThat(registry.storeHealth().isWritable()).isTrue();
            ticker.advance(Duration.ofSeconds(2));
            assertThat(registry.storeHealth().isWritable()).isFalse();
            store.releaseHeldCommit();
            reply.join();
            assertThat(registry.storeHealth().isWritable()).isTrue();
        }
    }

    @Test
    void theWriterThread_sendsHeartbeats() throws Exception {
        try (Registry registry = open()) {
            await().untilAsserted(() -> assertThat(registry.writerHeartbeat().thread())
                    .isNotNull()
                    .extracting(Thread::getName)
                    .isEqualTo("registry-writer"));
        }
    }

    @Test
    void close_preservesTheInterruptFlag() throws Exception {
        Registry registry = open();
        Thread.currentThread().interrupt();
        registry.close();
        assertThat(Thread.interrupted()).isTrue();
        registry.close();
    }

    @Test
    void namespaces_areIsolated() throws Exception {
        try (Registry registry = open()) {
            assertThat(Registrations.register(registry.of(ALPHA), 1, 11)).isTrue();
            assertThat(Registrations.register(registry.of(BETA), 1, 11)).isTrue();
            Registrations.register(registry.of(ALPHA), 2, 22);
            assertThat(registry.of(ALPHA).state().liveCount()).isEqualTo(2);
            assertThat(registry.of(BETA).state().liveCount()).isEqualTo(1);
            assertThat(store.batches())
                    .flatExtracting(batch -> batch)
                    .extracting(RegistryStore.NamespaceChanges::namespace)
                    .contains(ALPHA, BETA);
        }
    }

    @Test
    void afterClosing_commandsAreRefused_insteadOfHanging() throws Exception {
        Registry registry = open();
        registry.close();
        assertThatThrownBy(() -> Registrations.register(registry.of(ALPHA), 1, 11))
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("the gateway is shutting down");
    }

    @ParameterizedTest
    @CsvSource({"1, 64", "20, 60", "70, 64"})
    void i4_aTeamGetsOneTurn_whichItsNamespacesShare(int namespaces, int commandsOfTeam) throws Exception {
        List<NamespaceName> team = IntStream.range(0, namespaces)
                .mapToObj(number -> new NamespaceName("ci-" + number))
                .toList();
        List<NamespaceName> all = Stream.concat(team.stream(), Stream.of(BETA)).toList();
        SteppedRegistry stepped = new SteppedRegistry(store, new DiscardingAuditSink(), all, List.of(), () -> 0);
        Registry registry = stepped.registry();
        Tenants tenants = new Tenants();
        registry.shareAmong(tenants);
        for (NamespaceName name : all) {
            IntStream.rangeClosed(1, 70).forEach(node -> registry.of(name).submit(Registrations.command(node, node)));
        }
        team.forEach(name -> tenants.put(name.value(), "ci"));

        stepped.turn();
        assertThat(registry.of(BETA).state().liveCount()).isEqualTo(64);
        assertThat(team.stream()
                        .mapToInt(name -> registry.of(name).state().liveCount())
                        .sum())
                .isEqualTo(commandsOfTeam);

        stepped.turn();
        assertThat(team).allMatch(name -> registry.of(name).state().liveCount() > 0);
        IntStream.range(0, 80).forEach(_ -> stepped.turn());
        assertThat(all).allMatch(name -> registry.of(name).state().liveCount() == 70);
    }

    private record CrashingCommand() implements Command<String> {
        @Override
        public ChangeCause cause() {
            return ChangeCause.UNKNOWN;
        }

        @Override
        public Map<String, Object> parameters() {
            return Map.of();
        }

        @Override
        public String decide(Draft draft) {
            throw new StackOverflowError("in a test");
        }
    }

    private Registry open() throws IOException {
        return Registry.open(
                store, new DiscardingAuditSink(), List.of(ALPHA, BETA), List.of(), Clock.systemUTC(), System::nanoTime);
    }
}
