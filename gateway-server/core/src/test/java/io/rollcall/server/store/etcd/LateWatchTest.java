package io.rollcall.server.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.SteppedGateway;
import io.rollcall.server.registry.SteppedRegistry;
import io.rollcall.server.store.testing.ScriptedNamespace;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a gateway that forgets a namespace before its watch has delivered the gateway's own commits to it. */
class LateWatchTest {
    private static final int COMMITS = 3;

    /** Forgetting a namespace changes two keys. */
    private static final int EVENTS = COMMITS + 2;

    private final EtcdKeys keys = new EtcdKeys("/rollcall/");
    private final ReliableEtcd connection = new ReliableEtcd() {
        /** A reload reads the history through a watch, and waits for its events. */
        @Override
        public WatchHandle watch(ByteString prefix, long from, Listener listener) {
            if (listener instanceof Replica) {
                return super.watch(prefix, from, listener);
            }
            listener.changed(etcd.since(prefix, from));
            listener.progressed(etcd.revision());
            return () -> {};
        }
    };
    private EtcdStore store;
    private SteppedRegistry registry;
    private long start;
    private int delivered;

    @BeforeEach
    void becomeOwner() throws IOException {
        TestTicker ticker = new TestTicker();
        SteppedGateway gateway = new SteppedGateway(
                connection,
                keys.prefix(),
                SeenRevision.of("a"),
                SlotRules.of(Duration.ofMinutes(5), Duration.ZERO),
                new SecureRandom(),
                EtcdStore.TimeSource.real(ticker),
                Runnable::run);
        store = gateway.store;
        // The test commits to the store itself, so this registry learns only what the store takes for foreign commits.
        registry = new SteppedRegistry(store, new DiscardingAuditSink(), List.of(), List.of(), ticker);
        start = connection.etcd.revision() + 1;
        gateway.tick();
        deliver(Integer.MAX_VALUE);
    }

    static Stream<Arguments> delays() {
        return IntStream.rangeClosed(0, COMMITS)
                .boxed()
                .flatMap(before ->
                        IntStream.rangeClosed(0, EVENTS - before).mapToObj(after -> Arguments.of(before, after)));
    }

    @ParameterizedTest(name = "{0} events arrive before the namespace is forgotten, and {1} before its name is reused")
    @MethodSource("delays")
    void i1_lateEvents_neitherBringTheNamespaceBack_norCostItsSuccessorTheSlot(int before, int after)
            throws IOException {
        ScriptedNamespace alpha = newAlpha();
        store.commit(List.of(alpha.register(1, 11).take()));
        store.commit(List.of(alpha.register(2, 12).take()));
        store.commit(List.of(alpha.erase()));
        deliver(before);
        store.forget(alpha.name());
        deliver(after);
        assertThat(registry.registry().withData()).isEmpty();

        ScriptedNamespace successor = newAlpha();
        store.commit(List.of(successor.register(3, 13).take()));
        deliver(Integer.MAX_VALUE);
        store.commit(List.of(successor.register(4, 14).take()));

        assertThat(store.readRevision(alpha.name())).isEqualTo(successor.state().revision());
        assertThat(registry.registry().withData()).isEmpty();
        assertThat(connection.listeners).as("the watches, one for each reload").hasSize(1);
    }

    @Test
    void aReloadFromJustBeforeTheNamespaceIsForgotten_doesNotBringItBack() throws IOException {
        ScriptedNamespace alpha = newAlpha();
        store.commit(List.of(alpha.register(1, 11).take()));
        store.commit(List.of(alpha.erase()));
        long afterSnapshot = connection.etcd.revision() + 1;
        connection.listeners.get(0).compacted(start);

        store.forget(alpha.name());
        registry.turn();
        assertThat(registry.registry().names()).as("after the reload").contains(alpha.name());
        connection.listeners.get(1).changed(connection.etcd.since(keys.watched(), afterSnapshot));
        registry.turn();

        assertThat(registry.registry().names()).doesNotContain(alpha.name());
    }

    private ScriptedNamespace newAlpha() {
        ScriptedNamespace alpha = new ScriptedNamespace("alpha");
        return alpha.startAs(store.branch(store.slot(alpha.name())));
    }

    /** Lets the watch deliver up to {@code count} further events, and the registry apply them. */
    private void deliver(int count) {
        List<Event> events = connection.etcd.since(keys.watched(), start);
        int end = (int) Math.min(events.size(), (long) delivered + count);
        connection.listeners.getFirst().changed(events.subList(delivered, end));
        delivered = end;
        registry.turn();
    }
}
