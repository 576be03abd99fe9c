package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how the registry starts and stops serving namespaces. The store contains the namespaces alpha and beta, and
 * only alpha is served initially.
 */
class RegistryTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final NamespaceName GAMMA = new NamespaceName("gamma");

    private final List<String> events = new CopyOnWriteArrayList<>();
    private Registry registry;

    private static RegistryStore.StoredNamespace stored(int nodes) {
        SynchronousNamespace namespace = new SynchronousNamespace();
        for (int node = 1; node <= nodes; node++) {
            namespace.register(node, node);
        }
        List<LogEntry> history = namespace.history().stream()
                .map(change -> new LogEntry(change, 1))
                .toList();
        return new RegistryStore.StoredNamespace(namespace.state(), history);
    }

    @BeforeEach
    void open() throws Exception {
        RegistryStore store = new ForwardingStore(new FakeRegistryStore()) {
            @Override
            public Map<NamespaceName, StoredNamespace> load() {
                return Map.of(ALPHA, stored(1), BETA, stored(2));
            }
        };
        RegistryListener listener = new RegistryListener() {
            @Override
            public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
                events.add(namespace + ": " + state.liveCount() + " live, "
                        + (history.isEmpty() ? "no history" : "up to " + history.size()));
            }

            @Override
            public void end(NamespaceName namespace) {
                events.add(namespace + " ends");
            }

            @Override
            public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {}
        };
        registry = Registry.open(
                store,
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(listener),
                Clock.systemUTC(),
                System::nanoTime);
    }

    @AfterEach
    void close() {
        registry.close();
    }

    @Test
    void theRegistryId_comesFromTheStore() {
        assertThat(registry.id()).isEqualTo("fake");
    }

    @Test
    void storedState_isLoadedAtStartup_andDeliveredToListenersWithItsHistory() {
        assertThat(registry.of(ALPHA).state().liveCount()).isEqualTo(1);
        assertThat(registry.find(ALPHA)).containsSame(registry.of(ALPHA));
        assertThat(events).containsExactly("alpha: 1 live, up to 3");
    }

    @Test
    void aNamespaceThatIsServedLater_startsFromItsStoredState() {
        assertThat(registry.find(BETA)).isEmpty();
        registry.serve(BETA);
        registry.serve(GAMMA);
        registry.serve(BETA);
        assertThat(registry.of(BETA).state().liveCount()).isEqualTo(2);
        assertThat(registry.all()).extracting(NamespaceRegistry::name).containsExactly(ALPHA, BETA, GAMMA);
        assertThat(events.subList(1, events.size()))
                .containsExactly("beta: 2 live, no history", "gamma: 0 live, no history");
    }

    @Test
    void aNamespaceThatIsNoLongerServed_keepsItsStateUntilServedAgain() {
        Registrations.register(registry.of(ALPHA), 2, 22);
        events.clear();
        registry.unserve(ALPHA);
        registry.unserve(ALPHA);
        assertThatThrownBy(() -> registry.of(ALPHA))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.NOT_PERMITTED));
        registry.serve(ALPHA);
        assertThat(events).containsExactly("alpha ends", "alpha: 2 live, no history");
    }
}
