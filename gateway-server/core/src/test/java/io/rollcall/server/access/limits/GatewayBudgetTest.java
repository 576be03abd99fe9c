package io.rollcall.server.access.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayBudgetTest {
    /** What the serial collector can use of two thirds of 1 GiB. */
    private static final long HEAP = 660L << 20;

    private static final int STREAM_BYTES = 5 << 10;
    private static final NodeDetails DETAILS = new NodeDetails("10.0.0.1", 5000, List.of("raft"), Map.of("zone", "a"));

    private GatewayBudget budget = new GatewayBudget(HEAP, 20_000);

    private NamespaceBudget serve(String name, int nodes) {
        budget.begin(new NamespaceName(name), stateWith(nodes), List.of());
        return budget.of(new NamespaceName(name));
    }

    private static NamespaceState stateWith(int nodes) {
        return stateWith(nodes, DETAILS);
    }

    private static NamespaceState stateWith(int nodes, NodeDetails details) {
        NamespaceState state = NamespaceState.empty(Instant.EPOCH);
        LeaseTiming timing = LeaseTiming.of(Duration.ofSeconds(5), Duration.ofSeconds(30));
        for (int id = 1; id <= nodes; id++) {
            Session session = new Session(NodeId.of(id), new Incarnation(id, false));
            Node node = new Node(
                    session, details, NodeStatus.ACTIVE, Instant.EPOCH, 1, Instant.EPOCH, id, NodeRole.MEMBER, timing);
            state = new Change.NodeChanged(node, Optional.empty()).applyTo(state);
        }
        return state;
    }

    private static long borrowAll(NamespaceBudget namespace) {
        long taken = 0;
        for (long step = HEAP; step > 0; step /= 2) {
            taken += namespace.tryOpen(step) ? step : 0;
        }
        return taken;
    }

    private void exhaustTheReserve() {
        IntStream.range(0, 17).forEach(number -> borrowAll(budget.of("small-" + number)));
    }

    private static void connect(NamespaceBudget namespace) {
        namespace.openConnection();
        assertThat(namespace.tryOpen(2 * STREAM_BYTES)).isTrue();
    }

    @Test
    void aBudget_isDropped_onlyAfterAWholePeriodWithoutUse() {
        serve("served", 0);
        budget.of("connected").openConnection();
        budget.of("calling").tryOpen(1);
        budget.of("recorded").addRecords(1);
        budget.of("enrolled").addIdentities(1);
        NamespaceBudget requested = budget.of("requested");
        NamespaceBudget late = budget.of("late");
        serve("deleted", 3);
        budget.end(new NamespaceName("deleted"));
        assertThat(budget.dropUnused()).isEmpty();

        assertThat(budget.of("requested")).isSameAs(requested);
        late.openConnection();

        assertThat(budget.dropUnused()).containsExactly(new NamespaceName("deleted"));
        assertThat(budget.of("late")).isSameAs(late);
    }

    @Test
    void i4_aThousandNamespaces_eachAdmitFiveNodes_afterAnotherHasBorrowedEverything() {
        IntStream.range(1, 1_000).forEach(number -> serve("tenant-" + number, 0));
        assertThat(borrowAll(serve("greedy", 0))).isBetween(32L << 20, 100L << 20);
        exhaustTheReserve();

        for (int number = 1; number < 1_000; number++) {
            NamespaceName name = new NamespaceName("tenant-" + number);
            NamespaceBudget tenant = budget.of(name);
            for (int nodes = 1; nodes <= 5; nodes++) {
                assertThat(tenant.hasRoomForIdentity()).isTrue();
                tenant.addIdentities(1);
                connect(tenant);
                Runnable release = tenant.reserveRegistration(DETAILS, Optional.empty());
                budget.committed(name, stateWith(nodes), List.of());
                release.run();
            }
            tenant.openConnection();
            assertThatThrownBy(tenant::openConnection).hasMessageContaining("none is left to borrow");
        }
        assertThat(budget.findShortage(1)).isEmpty();
    }

    @Test
    void i4_registeredNodes_keepTheirMemory_butNewOnesNeedRoom() {
        NamespaceBudget large = serve("large", 500);
        NamespaceBudget greedy = serve("greedy", 0);
        long borrowed = borrowAll(greedy);

        IntStream.range(0, 500).forEach(_ -> connect(large));
        large.reserveRegistration(DETAILS, stateWith(1).live(NodeId.of(1))).run();
        assertThatThrownBy(() -> large.reserveRegistration(DETAILS, Optional.empty()))
                .hasMessageContaining("none is left");
        assertThat(large.hasRoomForIdentity()).isFalse();

        greedy.release(borrowed);
        large.reserveRegistration(DETAILS, Optional.empty());
    }

    @Test
    void i4_aTenant_cannotTakeAllConnections() {
        budget = new GatewayBudget(HEAP, 64);
        NamespaceBudget quiet = serve("quiet", 0);
        NamespaceBudget greedy = serve("greedy", 0);
        IntStream.range(0, 43).forEach(_ -> greedy.openConnection());

        assertThatThrownBy(greedy::openConnection).hasMessageContaining("max-connections");
        IntStream.range(0, 8).forEach(_ -> quiet.openConnection());
        assertThat(budget.findShortage(2)).get().asString().contains("max-connections");
    }

    @Test
    void aRemovedNamespace_returnsItsShare_evenIfACommitFollows() {
        budget = new GatewayBudget(2 << 20, 100);
        NamespaceBudget only = serve("only", 1);
        only.openConnection();
        assertThat(budget.findShortage(1)).get().asString().contains("no share is left");

        budget.end(new NamespaceName("only"));
        budget.committed(new NamespaceName("only"), stateWith(1), List.of());
        only.closeConnection();

        assertThat(budget.memory().claimed()).isZero();
    }

    @Test
    void i4_manyShortStrings_countWithTheirOverhead() {
        List<String> capabilities =
                IntStream.range(0, 64).mapToObj(Integer::toString).toList();
        NodeDetails details = new NodeDetails("10.0.0.1", 5000, capabilities, Map.of());
        serve("alpha", 100);
        long before = budget.memory().claimed();

        budget.committed(new NamespaceName("alpha"), stateWith(100, details), List.of());

        assertThat(budget.memory().claimed() - before).isGreaterThan(100L * details.estimatedBytes());
    }

    @Test
    void i4_aTenant_canListItsLargeNodes_afterAnotherHasBorrowedEverything() {
        NamespaceState state =
                stateWith(5, new NodeDetails("10.0.0.1", 5000, List.of(), Map.of("note", "x".repeat(15_000))));
        NamespaceBudget tenant = serve("alpha", 0);
        budget.committed(new NamespaceName("alpha"), state, List.of());
        borrowAll(serve("greedy", 0));

        IntStream.range(0, 5).forEach(_ -> connect(tenant));
        assertThat(tenant.tryOpen(GatewayBudget.DIRECT_FACTOR * state.detailBytes()))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 20", "0, 80", "0, 120", "980, 20"})
    void i4_aSmallTenant_restarts_whileFifteenOthersTakeWhateverItReleases(int idleNamespaces, int nodes) {
        IntStream.range(0, idleNamespaces).forEach(number -> serve("idle-" + number, 0));
        List<NamespaceBudget> greedy = IntStream.range(0, 15)
                .mapToObj(number -> serve("greedy-" + number, 0))
                .toList();
        NamespaceBudget small = serve("small", nodes);
        small.addIdentities(nodes);
        small.addRecords(16 << 20); // A large CRL does not make its nodes a large tenant.

        for (int running = 0; running < nodes; running++) {
            budget.committed(new NamespaceName("small"), stateWith(running), List.of());
            greedy.forEach(GatewayBudgetTest::borrowAll);
            connect(small);
            small.reserveRegistration(DETAILS, Optional.empty()).run();
        }

        assertThat(budget.memory().claimed()).isLessThan(budget.memory().capacity());
    }

    @Test
    void theAlarm_namesTheLargestTenant_andLastsWhileTheBudgetIsExhausted() {
        Alarms alarms = new Alarms(Clock.systemUTC(), _ -> {});

        IntFunction<List<Alarm>> afterSeconds = seconds -> {
            IntStream.range(0, seconds).forEach(_ -> budget.checkAlarms(alarms));
            return alarms.all();
        };
        NamespaceBudget quiet = serve("quiet", 5);
        assertThat(afterSeconds.apply(1)).isEmpty();

        long borrowed = borrowAll(serve("greedy", 0));
        assertThat(afterSeconds.apply(1)).singleElement().asString().contains("MEMORY_BUDGET", "greedy held", "-Xmx");
        budget.of("greedy").release(borrowed);
        assertThat(afterSeconds.apply(59)).hasSize(1);
        assertThat(afterSeconds.apply(1)).isEmpty();

        quiet.addRecords(HEAP);
        assertThat(afterSeconds.apply(1)).singleElement().asString().contains("quiet held");
        IntStream.range(0, 5).forEach(_ -> connect(quiet));
    }

    private List<NamespaceBudget> serveTeam(String team, int namespaces) {
        List<NamespaceBudget> served = new ArrayList<>();
        for (int number = 0; number < namespaces; number++) {
            served.add(serve(team + "-" + number, 0));
            // Assign the team only after the budget exists, as when a team adopts an existing namespace.
            budget.tenants().put(team + "-" + number, team);
        }
        return served;
    }

    private void start(String name, int nodes, Runnable beforeEach) {
        for (int running = 1; running <= nodes; running++) {
            beforeEach.run();
            connect(budget.of(name));
            Runnable release = budget.of(name).reserveRegistration(DETAILS, Optional.empty());
            budget.committed(new NamespaceName(name), stateWith(running), List.of());
            release.run();
        }
    }

    @ParameterizedTest
    @CsvSource({"20, web, 120", "200, web, 20", "20, ci, 5", "1, ci, 120"})
    void i4_aCluster_starts_besideTheGreedyNamespacesOfATeam(int namespaces, String team, int nodes) {
        List<NamespaceBudget> greedy = serveTeam("ci", namespaces);
        budget.tenants().put("db", team);
        serve("db", 0);

        start("db", nodes, () -> greedy.forEach(GatewayBudgetTest::borrowAll));

        assertThat(greedy).noneMatch(namespace -> namespace.tryOpen(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"calls", "records", "commits", "namespaces"})
    void i4_aTeam_getsOneSixteenthOfTheReserve(String use) {
        List<NamespaceBudget> team = serveTeam("ci", 20);
        borrowAll(serve("large", 0));
        long before = budget.memory().claimed();
        int bytes = 256 << 10;

        for (int step = 0; step < 500; step++) {
            NamespaceBudget namespace = team.get(step % 20);
            if (use.equals("records")) {
                namespace.tryAddRecords(bytes);
            } else if (use.equals("namespaces")) {
                if (budget.hasRoomForNamespace(Tenant.team("ci"))) {
                    budget.tenants().put("ci-new" + step, "ci");
                    serve("ci-new" + step, 0);
                }
            } else if (namespace.tryOpen(bytes) && use.equals("commits")) {
                namespace.addIdentities((int) (bytes / NamespaceBudget.RECORD_BYTES));
                namespace.release(bytes);
            }
        }

        assertThat(budget.memory().claimed() - before).isBetween(7L << 20, 10L << 20);
        assertThat(budget.hasRoomForNamespace(Tenant.team("web"))).isTrue();
    }

    @Test
    void aTeam_regainsItsPartOfTheReserve_afterARelease_orWhenTheShortageEnds() {
        List<NamespaceBudget> team = serveTeam("ci", 3);
        NamespaceBudget large = serve("large", 0);
        long borrowed = borrowAll(large);
        long part = borrowAll(team.get(0));
        assertThat(team.get(1).tryOpen(part)).isFalse();

        team.get(0).release(part);
        assertThat(team.get(1).tryOpen(part)).isTrue();

        large.release(borrowed);
        borrowAll(large);
        borrowAll(budget.of("small"));
        assertThat(team.get(2).tryOpen(part)).isTrue();
    }

    /** Takes as much of a resource as the namespace can get. Returns a number of connections or of bytes. */
    private static long take(String resource, NamespaceBudget namespace) {
        int step = 256 << 10;
        long taken = 0;
        switch (resource) {
            case "connections" -> {
                while (catchThrowable(namespace::openConnection) == null) {
                    taken++;
                }
            }
            case "calls" -> taken = borrowAll(namespace);
            case "records" -> {
                while (namespace.tryAddRecords(step)) {
                    taken += step;
                }
            }
            case "identities" -> {
                while (namespace.hasRoomForIdentity()) {
                    namespace.addIdentities(1);
                    taken += NamespaceBudget.RECORD_BYTES;
                }
            }
            default -> throw new AssertionError(resource);
        }
        return taken;
    }

    /** The team's amount also includes its guaranteed shares, and its part of the reserve. */
    @ParameterizedTest
    @CsvSource({"connections, 1", "connections, 3", "calls, 1", "calls, 20", "records, 20", "identities, 3"})
    void i4_aTeam_borrowsHalfOfTheCommonPool_andLeavesTheRestToAnother(String resource, int namespaces) {
        budget = new GatewayBudget(HEAP, resource.equals("connections") ? 2_000 : 20_000);
        NamespaceBudget other = serveTeam("web", 1).getFirst();

        long ofTeam = serveTeam("ci", namespaces).stream()
                .mapToLong(namespace -> take(resource, namespace))
                .sum();
        long ofOther = take(resource, other);

        long pool = (resource.equals("connections") ? 2_000 : budget.memory().capacity()) * 31 / 32 * 3 / 4;
        assertThat(List.of(ofTeam, ofOther))
                .allSatisfy(taken -> assertThat(taken).isBetween(pool * 45 / 100, pool * 55 / 100));
    }

    @Test
    void i4_aTeamAboveItsHalf_keepsWhatItHolds_andBorrowsAgainBelowIt() {
        NamespaceBudget sibling = serveTeam("ci", 1).getFirst();
        NamespaceBudget adopted = serve("ci-db", 4_000);
        long small = 4 << 20;
        budget.tenants().put("ci-db", "ci");
        budget.updateTenant("ci-db");

        assertThat(sibling.tryOpen(4 * small)).isFalse();
        assertThat(sibling.hasRoomToOpen(small)).isFalse();
        assertThat(sibling.tryOpen(small)).as("a loan from the reserve").isTrue();
        assertThat(budget.hasRoomForNamespace(Tenant.team("ci"))).isTrue();
        IntStream.range(0, 4_000).forEach(_ -> connect(adopted));
        assertThatThrownBy(() -> adopted.reserveRegistration(DETAILS, Optional.empty()))
                .hasMessageContaining("none is left");

        IntStream.range(0, 4_000).forEach(_ -> {
            adopted.closeConnection();
            adopted.release(2 * STREAM_BYTES);
        });
        budget.end(new NamespaceName("ci-db"));
        assertThat(borrowAll(sibling)).isBetween(170L << 20, 190L << 20);
    }
}
