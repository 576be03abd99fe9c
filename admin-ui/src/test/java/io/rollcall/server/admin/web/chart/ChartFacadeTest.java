package io.rollcall.server.admin.web.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.TestBackend;
import io.rollcall.server.admin.backend.history.LastHour;
import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.testing.DiscardingAuditSink;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChartFacadeTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    @Test
    void cells_areCachedPerState_andRebuiltAfterAChange() throws Exception {
        LastHour lastHour = new LastHour(Clock.systemUTC());
        try (Registry registry = Registry.open(
                new InMemoryStore(new SecureRandom()),
                new DiscardingAuditSink(),
                List.of(ALPHA),
                List.of(lastHour),
                Clock.systemUTC(),
                System::nanoTime)) {
            ChartFacade console = new ChartFacade(AdminFacade.Factory.of(TestBackend.of(
                            registry, lastHour, Caffeine.newBuilder().weakKeys().build()))
                    .forRoles(RoleBindings.everywhere(Role.VIEWER)));
            Registrations.register(registry.of(ALPHA), 1, 11);
            Registrations.register(registry.of(ALPHA), 5, 55);

            NodeCells cells = console.cells("alpha", 1).orElseThrow();
            assertThat(cells.size()).isEqualTo(2);
            assertThat(cells.cells().get(1).firstId()).isEqualTo(5);
            assertThat(cells.cells().get(1).state()).isEqualTo(NodeState.READY);
            assertThat(cells.cells().get(0).hasLeader())
                    .as("the bootstrap node is the leader until the first leader report")
                    .isTrue();
            assertThat(console.cells("alpha", 1)).containsSame(cells);
            assertThat(console.cells("alpha", 2).orElseThrow().size()).isOne();

            Registrations.register(registry.of(ALPHA), 9, 99);
            assertThat(console.cells("alpha", 1).orElseThrow().size()).isEqualTo(3);
            assertThat(console.history("alpha").orElseThrow().leaders()).hasSize(2);
            for (String unknown : List.of("beta", "gateway", "No name", "")) {
                assertThat(console.cells(unknown, 1)).as(unknown).isEmpty();
                assertThat(console.history(unknown)).as(unknown).isEmpty();
            }
        }
    }
}
