package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventPeriod;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.EventView;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.registry.ApplyLeaseVerdicts;
import io.rollcall.server.registry.ChangeCause;
import io.rollcall.server.registry.ClearLeader;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ResetBootstrap;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditTrailFixture;
import io.rollcall.server.store.audit.TestLog;
import io.rollcall.server.testing.FakeRegistryStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays random histories at an owner, and compares the pages of random searches with a list of what was done. The owner
 * reads its audit log. A standby has received the same changes, and a restarted one has loaded them from their rows.
 */
class EventHistoryTest extends AuditTrailFixture {
    private static final List<NamespaceName> NAMESPACES =
            List.of(new NamespaceName("alpha"), new NamespaceName("beta"));
    private static final Set<EventKind> PLAYED = Set.of(EventKind.CHANGE, EventKind.ACTION, EventKind.REFUSAL);
    private static final int STEPS = 120;
    private static final int SEARCHES = 25;

    /** What the owner has done, newest first. */
    private final List<Fact> model = new ArrayList<>();

    private final Map<NamespaceName, List<LogEntry>> history = new HashMap<>();
    private final Map<NamespaceName, NamespaceState> states = new HashMap<>();
    private Random random;
    private Registry registry;
    private ReplicatedEvents standby;

    /** @param word the cause of a change, the user of an action, or the reason of a refusal */
    private record Fact(Instant time, String namespace, EventKind kind, String word) {
        static Fact of(GatewayEvent event) {
            String word = event.change()
                    .map(change -> change.cause().name())
                    .orElse(
                            event.isRefused()
                                    ? event.failure().reason()
                                    : event.request().caller());
            return new Fact(event.time(), event.namespace(), event.kind(), word);
        }
    }

    static LongStream seeds() {
        Long seed = Long.getLong("rollcall.seed");
        return seed == null ? LongStream.range(0, Long.getLong("rollcall.seeds", 3)) : LongStream.of(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void thePagesOfEachSearch_listExactlyWhatHappened_atEveryGateway(long seed, @TempDir Path other) throws Exception {
        random = new Random(seed);
        try (TestLog standbyLog = TestLog.open(other, clock, () -> 0)) {
            standby = inCluster(standbyLog.audit);
            play(standbyLog);
            clock.advance(Duration.ofHours(1));
            AuditEvents owner = events(log.audit, new ReplicatedEvents(log.audit, Optional::empty, _ -> {}, clock));
            List<AuditEvents> standbys =
                    List.of(events(standbyLog.audit, standby), events(standbyLog.audit, restarted(standbyLog.audit)));

            for (int i = 0; i < SEARCHES; i++) {
                EventFilter filter = randomFilter();
                List<Fact> expected =
                        model.stream().filter(fact -> matches(filter, fact)).toList();
                assertThat(search(owner, filter).stream().map(Fact::of))
                        .as("%s", filter)
                        .isEqualTo(expected);
                for (AuditEvents gateway : standbys) {
                    // A standby lists each entry of a command as an event, and has its own refusals but no actions.
                    assertThat(search(gateway, filter).stream().map(Fact::of).distinct())
                            .as("%s", filter)
                            .isEqualTo(expected.stream()
                                    .filter(fact -> fact.kind != EventKind.ACTION)
                                    .toList());
                }
            }
            for (AuditEvents gateway : List.of(owner, standbys.getLast())) {
                int node = 1 + random.nextInt(3);
                assertThat(search(gateway, EventFilter.ALL.aboutNode(node)))
                        .isEqualTo(search(gateway, EventFilter.ALL).stream()
                                .filter(event -> event.details().nodes().contains(node))
                                .toList());
            }
        }
    }

    private void play(TestLog standbyLog) throws Exception {
        NAMESPACES.forEach(name -> standby.begin(name, NamespaceState.empty(clock.instant()), List.of()));
        RegistryListener replica = new RegistryListener() {
            @Override
            public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
                history.computeIfAbsent(namespace, _ -> new ArrayList<>()).addAll(entries);
                standby.committed(namespace, after, entries);
            }
        };
        try (Registry opened = Registry.open(
                new FakeRegistryStore(),
                log.audit.changes(),
                NAMESPACES,
                List.of(log.audit.namespaces(), replica),
                clock,
                System::nanoTime)) {
            registry = opened;
            for (int step = 1; step <= STEPS; step++) {
                clock.advance(Duration.ofMillis(1 + random.nextInt(900)));
                NamespaceName name = pick(NAMESPACES);
                switch (random.nextInt(6)) {
                    case 0 -> act(name, pick(List.of("anna", "bruno")));
                    case 1 -> refuse(name, pick(List.of("TOKEN_EXPIRED", "NOT_OWNER")), standbyLog);
                    default -> change(name, step);
                }
            }
            NAMESPACES.forEach(name -> states.put(name, opened.of(name).state()));
        }
        log.flush();
        standbyLog.flush();
    }

    private void act(NamespaceName name, String user) throws IOException {
        new ConsoleAudit(log.audit, clock)
                .recordAction(new Sender(user, ""), new UserAction("mute-cluster", name.value(), name.value()))
                .close();
        model.addFirst(new Fact(clock.instant(), name.value(), EventKind.ACTION, "console/" + user));
    }

    private void refuse(NamespaceName name, String reason, TestLog standbyLog) throws IOException {
        for (TestLog gateway : List.of(log, standbyLog)) {
            gateway.audit
                    .trail()
                    .record(AuditEvent.of(clock.instant(), AuditEvent.Kind.REFUSAL)
                            .in(name)
                            .refused(reason));
        }
        model.addFirst(new Fact(clock.instant(), name.value(), EventKind.REFUSAL, reason));
    }

    private void change(NamespaceName name, int step) {
        NamespaceRegistry namespace = registry.of(name);
        NamespaceState before = namespace.state();
        int id = 1 + random.nextInt(3);
        Map.Entry<ChangeCause, Command<?>> next = before.live(NodeId.of(id))
                .filter(node -> node.epoch() == before.bootstrap().epoch())
                .map(node -> pick(commandsFor(node, before, step)))
                .orElse(Map.entry(ChangeCause.REGISTRATION, Registrations.command(id, step)));
        namespace.submit(next.getValue()).join();
        if (namespace.state().revision() > before.revision()) {
            model.addFirst(new Fact(
                    clock.instant(),
                    name.value(),
                    EventKind.CHANGE,
                    next.getKey().name()));
        }
    }

    private List<Map.Entry<ChangeCause, Command<?>>> commandsFor(Node node, NamespaceState state, int step) {
        Instant now = clock.instant();
        int id = node.id().value();
        long incarnation = node.session().incarnation().number();
        NodeDetails details = new NodeDetails(node.details().host(), 5000, List.of(), Map.of("step", "s" + step));
        boolean isActive = node.status() == NodeStatus.ACTIVE;
        Map.Entry<ChangeCause, Command<?>> update = Map.entry(
                isActive ? ChangeCause.METADATA_UPDATE : ChangeCause.RESUMED_REGISTRATION,
                Registrations.command(id, incarnation, details));
        LeaseVerdict verdict =
                new LeaseVerdict(node.session(), isActive ? LeaseVerdict.Kind.SUSPECT : LeaseVerdict.Kind.EXPIRE);
        return List.of(
                update,
                update,
                Map.entry(ChangeCause.LEADER_REPORT, Registrations.report(id, incarnation, step)),
                Map.entry(ChangeCause.LEASE_SWEEP, new ApplyLeaseVerdicts(List.of(verdict), now)),
                Map.entry(ChangeCause.DEREGISTRATION, Registrations.removal(id, incarnation)),
                Map.entry(ChangeCause.EVICTION, new RemoveNode(node.id(), 0, RemoveNode.Kind.EVICTION, "", now)),
                Map.entry(ChangeCause.LEADER_CLEARED, new ClearLeader("a test", now)),
                Map.entry(
                        ChangeCause.RESET,
                        new ResetBootstrap(true, state.bootstrap().epoch(), "a test", now)));
    }

    private ReplicatedEvents restarted(Audit audit) throws IOException {
        ReplicatedEvents restarted = inCluster(audit);
        for (NamespaceName name : NAMESPACES) {
            List<LogEntry> loaded = new ArrayList<>();
            for (LogEntry entry : history.get(name)) {
                String row = Row.LOG_ENTRY.write(Row.LogEntryBody.of(entry));
                loaded.add(Row.LOG_ENTRY
                        .read("", 0, row.getBytes(StandardCharsets.UTF_8), Row.LOG_ENTRY.checksum("", 0, row))
                        .at(entry.revision(), NodeMap.empty()));
            }
            restarted.begin(name, states.get(name), loaded);
        }
        return restarted;
    }

    private EventFilter randomFilter() {
        return new EventFilter(
                sometimes(pick(NAMESPACES).value()),
                pick(List.of(PLAYED, EventKind.ACTIVITY, Set.of(EventKind.CHANGE), Set.of(EventKind.REFUSAL))),
                random.nextBoolean(),
                OptionalInt.empty(),
                OptionalLong.empty(),
                sometimes("NOT_OWNER").orElse(""),
                sometimes(pick(List.of("ANNA", "evicted"))).orElse(""),
                new EventPeriod(sometimes(pick(model).time), sometimes(pick(model).time)));
    }

    private static boolean matches(EventFilter filter, Fact fact) {
        Instant second = fact.time.truncatedTo(ChronoUnit.SECONDS);
        String searched = Map.of("ANNA", "console/anna", "evicted", "EVICTION").getOrDefault(filter.text(), fact.word);
        return filter.namespace().orElse(fact.namespace).equals(fact.namespace)
                && filter.kinds().contains(fact.kind)
                && (filter.hasUpdates() || !fact.word.equals("METADATA_UPDATE"))
                && (filter.reason().isEmpty() || filter.reason().equals(fact.word))
                && searched.equals(fact.word)
                && filter.period().from().stream().noneMatch(second::isBefore)
                && filter.period().to().stream().noneMatch(second::isAfter);
    }

    /** Follows the cursor, with a page size and a scan limit that are small enough to end most pages early. */
    private List<GatewayEvent> search(AuditEvents gateway, EventFilter filter) {
        EventQuery query = EventQuery.newest(1 + random.nextInt(20), filter).as(pick(List.of(EventView.values())));
        int scanLimit = 1 + random.nextInt(40);
        EventPage page = gateway.find(query, scanLimit);
        List<GatewayEvent> found = new ArrayList<>(page.events());
        while (page.next().isPresent()) {
            page = gateway.find(query.olderThan(page.next().get()), scanLimit);
            found.addAll(page.events());
        }
        assertThat(found).doesNotHaveDuplicates();
        return found;
    }

    private ReplicatedEvents inCluster(Audit audit) {
        ClusterStatus status = new ClusterStatus("self", List.of(), List.of(), Map.of(), "");
        return new ReplicatedEvents(audit, () -> Optional.of(status), _ -> {}, clock);
    }

    private static AuditEvents events(Audit audit, ReplicatedEvents replicated) {
        return new AuditEvents(audit, replicated, _ -> Optional.empty(), new MachineNames((_, _) -> Optional.empty()));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <T> Optional<T> sometimes(T value) {
        return Optional.of(value).filter(_ -> random.nextInt(4) == 0);
    }
}
