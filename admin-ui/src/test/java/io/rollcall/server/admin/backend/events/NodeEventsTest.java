package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ReportLeader;
import io.rollcall.server.registry.ReportReady;
import io.rollcall.server.registry.WithdrawLeader;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditTrailFixture;
import io.rollcall.server.testing.FakeRegistryStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which events concern a node, both in the owner's audit log and at a gateway that replicates the changes. */
class NodeEventsTest extends AuditTrailFixture {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final MachineNames NO_NAMES = new MachineNames((_, _) -> Optional.empty());
    private static final String CHECK = "rollcall.check";

    private Registry registry;
    private ReplicatedEvents replicated;

    @BeforeEach
    void openRegistry() throws IOException {
        ClusterStatus status = new ClusterStatus("self", List.of(), List.of(), Map.of(), "");
        replicated = new ReplicatedEvents(log.audit, () -> Optional.of(status), _ -> {}, clock);
        replicated.begin(ALPHA, NamespaceState.empty(clock.instant()), List.of());
        RegistryListener replica = new RegistryListener() {
            @Override
            public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
                replicated.committed(namespace, after, entries);
            }
        };
        registry = Registry.open(
                new FakeRegistryStore(),
                log.audit.changes(),
                List.of(ALPHA),
                List.of(log.audit.namespaces(), replica),
                clock,
                System::nanoTime);
        register(1, Map.of());
        submit(Registrations.report(1, 1, 1)); // Confirms the bootstrap, so that later events do not include it.
    }

    @AfterEach
    void closeRegistry() throws Exception {
        registry.close();
    }

    private void submit(Command<?> command) {
        registry.of(ALPHA).submit(command).join();
    }

    private void register(int node, Map<String, String> metadata) {
        Registrations.register(registry.of(ALPHA), node, node, metadata);
    }

    private void register(int first, int last) {
        IntStream.rangeClosed(first, last).forEach(node -> register(node, Map.of()));
    }

    private Stream<LeaseVerdict> verdicts(LeaseVerdict.Kind kind, int first, int last) {
        NamespaceState state = registry.of(ALPHA).state();
        return IntStream.rangeClosed(first, last)
                .mapToObj(id ->
                        new LeaseVerdict(state.node(NodeId.of(id)).orElseThrow().session(), kind));
    }

    private List<String> logged(int node) throws IOException {
        log.flush();
        ReplicatedEvents none = new ReplicatedEvents(log.audit, Optional::empty, _ -> {}, clock);
        return new AuditEvents(log.audit, none, _ -> Optional.empty(), NO_NAMES)
                .find(EventQuery.newest(9, EventFilter.ALL.aboutNode(node))).events().stream()
                        .map(GatewayEvent::summary)
                        .toList();
    }

    private List<String> replicated(int node) {
        EventQuery query = EventQuery.newest(9, EventFilter.ALL.aboutNode(node));
        return Streams.stream(replicated.candidates(query))
                .map(event -> event.describe(NO_NAMES))
                .filter(query::matches)
                .map(GatewayEvent::summary)
                .toList();
    }

    @Test
    void nodesThatFailInOneCommit_eachListTheFailure() throws IOException {
        register(2, 4);
        submit(new ApplyLeaseVerdicts(verdicts(LeaseVerdict.Kind.EXPIRE, 2, 3).toList(), clock.instant()));

        for (int node : List.of(2, 3)) {
            assertThat(logged(node)).startsWith("Nodes 2 and 3 failed (lease expired)");
            assertThat(replicated(node)).startsWith("Node " + node + " failed (lease expired)");
        }
        assertThat(logged(4)).containsExactly("Node 4 registered");
    }

    @Test
    void aSummaryThatCountsNodes_namesTheNodeWhoseEventsAreListed() throws IOException {
        register(2, 14);
        submit(new ApplyLeaseVerdicts(
                Stream.concat(verdicts(LeaseVerdict.Kind.SUSPECT, 2, 7), verdicts(LeaseVerdict.Kind.EXPIRE, 8, 14))
                        .toList(),
                clock.instant()));

        assertThat(logged(9))
                .startsWith(
                        "6 nodes were suspected (missed heartbeats); node 9 and 6 other nodes failed (lease expired)");
    }

    @Test
    void aLeaderReport_concernsTheReportedNode() throws IOException {
        register(2, 3);
        submit(Registrations.report(2, 2, 5));
        submit(new ReportLeader(NodeId.of(3), 3, NodeId.of(3), 5, clock.instant(), true));

        assertThat(List.of(logged(2), replicated(2)))
                .containsOnly(List.of("Node 2 became the leader in term 5", "Node 2 registered"));
        assertThat(List.of(logged(3), replicated(3)))
                .containsOnly(List.of("Node 3 was reported as a second leader in term 5", "Node 3 registered"));
    }

    @Test
    void aNewAddress_andAStepDown_areNamed() throws IOException {
        submit(Registrations.command(1, 1, new NodeDetails("10.9.9.9", 5000, List.of(), Map.of())));
        submit(new WithdrawLeader(NodeId.of(1), 1, 1, clock.instant()));

        for (List<String> events : List.of(logged(1), replicated(1))) {
            assertThat(events)
                    .startsWith(
                            "Node 1 stepped down as the leader in term 1",
                            "Node 1 changed its address to 10.9.9.9:5000");
        }
    }

    @Test
    void aLikelyCause_concernsEachOfItsNodes() throws IOException {
        trail.record(AuditEvent.of(clock.instant(), AuditEvent.Kind.LIKELY_CAUSE)
                .in(ALPHA)
                .with("nodes", List.of(12, 3))
                .with("message", "nodes 3, 12 failed"));

        assertThat(List.of(logged(3), logged(12))).containsOnly(List.of("Nodes 3, 12 failed"));
        assertThat(logged(2)).isEmpty();
    }

    @Test
    void aUsersAction_concernsItsNode() throws IOException {
        new ConsoleAudit(log.audit, clock)
                .recordAction(new Sender("anna", ""), new UserAction("revoke-node", "alpha", "3", "node/3 of alpha"));

        assertThat(logged(3)).containsExactly("anna revoked node/3 of alpha");
        assertThat(logged(2)).isEmpty();
    }

    @Test
    void h2_aNodesExplanation_isQuoted_whetherItPrecedesOrFollowsTheUnreadyReport() throws IOException {
        register(2, Map.of());
        register(2, Map.of(CHECK, "disk full"));
        submit(new ReportReady(NodeId.of(2), 2, 1, false, false, true, clock.instant()));
        register(2, Map.of(CHECK, "no quorum"));
        submit(new ReportReady(NodeId.of(2), 2, 1, false, false, false, clock.instant()));
        submit(new RemoveNode(NodeId.of(2), 2, RemoveNode.Kind.FAILURE, "exit status 3", clock.instant()));

        List<String> expected = List.of(
                "Node 2 failed, and reported \"exit status 3\"",
                "Node 2 became ready",
                "Node 2 updated its registration and reported \"no quorum\"",
                "Node 2 became unready and reported \"disk full\"",
                "Node 2 updated its registration and reported \"disk full\"",
                "Node 2 registered");
        assertThat(logged(2)).isEqualTo(expected);
        assertThat(replicated(2)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"rollcall.check, ''", "rollcall.unready-reason, ''", "rollcall.waiting-for, 'waiting for '"})
    void h2_anExplanation_isBounded_andCannotEndItsQuotation(String key, String prefix) throws IOException {
        register(2, Map.of(key, "\"\u202E" + "w".repeat(300)));

        String quotation = '"' + (prefix + "'?" + "w".repeat(300)).substring(0, 200) + "…\"";
        assertThat(List.of(logged(2), replicated(2)))
                .containsOnly(List.of("Node 2 registered and reported " + quotation));
        assertThat(log.all().toString()).doesNotContain("w".repeat(200));
    }
}
