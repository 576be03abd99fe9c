package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.rollcall.net.HostPort;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventOrigin;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.ClusterStatus;
import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.cluster.membership.Reachability;
import io.rollcall.server.registry.ChangeLeaseTimings;
import io.rollcall.server.registry.ClearConflict;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.ReportLeader;
import io.rollcall.server.registry.ReportReady;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditTrailFixture;
import io.rollcall.server.store.audit.ChangeFields;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the console merges other gateways' changes with the events of its own audit log. */
class ReplicatedEventsTest extends AuditTrailFixture {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final EventQuery CHANGES = EventQuery.newest(10_000, EventFilter.ALL.ofKind(EventKind.CHANGE));

    private final SynchronousNamespace owner = new SynchronousNamespace();
    private ClusterStatus status = ownedBy("");
    private ReplicatedEvents replicated;
    private AuditEvents events;

    @BeforeEach
    void joinCluster() {
        replicated = new ReplicatedEvents(log.audit, () -> Optional.of(status), _ -> {}, clock);
        events = new AuditEvents(
                log.audit, replicated, _ -> Optional.empty(), new MachineNames((_, _) -> Optional.empty()));
    }

    @Test
    void eachChange_isDescribed_andPagesSkipNothing() throws IOException {
        owner.register(1, 11);
        owner.suspect(1);
        owner.expire(1);
        owner.forget(1);
        logChange(owner.history().size() - 1);
        replicated.begin(ALPHA, owner.state(), history());

        List<GatewayEvent> all = events.find(CHANGES).events();
        assertThat(all)
                .extracting(GatewayEvent::summary)
                .containsExactlyInAnyOrder(
                        "Node 1 registered",
                        "Node 1 was chosen as the bootstrap node for epoch 1",
                        "Node 1 became the leader",
                        "Node 1 was suspected (missed heartbeats)",
                        "Node 1 failed (lease expired)",
                        "The cluster was left without a leader",
                        "Node 1 was dropped from the node list");
        EventQuery query = EventQuery.newest(2, EventFilter.ALL.ofKind(EventKind.CHANGE));
        EventPage page = events.find(query);
        List<GatewayEvent> paged = new ArrayList<>(page.events());
        while (page.next().isPresent()) {
            page = events.find(query.olderThan(paged.getLast().id()));
            paged.addAll(page.events());
        }
        assertThat(paged).isEqualTo(all);
    }

    @Test
    void readyReportsAdoptionsAndConflicts_areDescribed_withoutTheOwnersAuditLog() {
        owner.registerAs(NodeRole.JOINING, 1, 0);
        owner.registerAs(NodeRole.JOINING, 2, 0);
        int truncated = owner.history().size();
        replicated.begin(ALPHA, owner.state(), List.of());
        Instant now = clock.instant();

        owner.registerAs(NodeRole.MEMBER, 3, 1);
        owner.decide(new ReportReady(NodeId.of(2), 2, 1, false, false, false, now));
        owner.report(2, 2, 2, 0);
        assertThat(owner.decide(new ReportLeader(NodeId.of(3), 3, NodeId.of(3), 0, now, true))
                        .accepted())
                .isFalse();
        assertThat(owner.decide(new ClearConflict(owner.state().leader()))).isTrue();
        owner.decide(new ReportReady(NodeId.of(3), 3, 1, false, false, true, now));
        owner.registerAs(NodeRole.JOINING_INELIGIBLE, 4, 0);
        owner.decide(new ChangeLeaseTimings(
                Map.of(owner.state().node(NodeId.of(3)).orElseThrow().session(), new LeaseTiming(1_000, 5_000))));
        replicated.committed(
                ALPHA, owner.state(), history().subList(truncated, history().size()));

        assertThat(events.find(CHANGES).events().reversed())
                .extracting(GatewayEvent::summary)
                .containsExactly(
                        "Node 3 registered",
                        "The cluster was adopted from a returning member of epoch 1, which voided any bootstrap grant",
                        "Node 1 was dropped and had to register again",
                        "Node 2 became ready",
                        "Node 2 became the leader",
                        "Node 3 was reported as a second leader",
                        "Node 2 remained the leader when the conflict ended",
                        "Node 3 became unready",
                        "Node 4 registered as joining (not leader-eligible)",
                        "Node 3 got a new heartbeat interval or timeout");
    }

    @Test
    void changedDetails_areNotDescribedAsARegistration_butANewSessionIs() {
        owner.registerAs(NodeRole.MEMBER, 1, 0);
        replicated.begin(ALPHA, owner.state(), List.of());
        int truncated = owner.history().size();

        owner.register(1, 1); // adds a capability
        owner.register(1, 2);
        replicated.committed(
                ALPHA, owner.state(), history().subList(truncated, history().size()));

        assertThat(events.find(CHANGES).events().reversed())
                .extracting(GatewayEvent::summary)
                .startsWith("Node 1 updated its registration")
                .containsOnlyOnce("Node 1 registered");
    }

    @Test
    void changedDetails_areAlsoRecognized_inTheHistoryThatIsLoadedAtStartup() {
        owner.registerAs(NodeRole.MEMBER, 1, 0);
        owner.register(1, 1);

        replicated.begin(ALPHA, owner.state(), history());

        assertThat(events.find(CHANGES).events().getFirst().summary()).isEqualTo("Node 1 updated its registration");
    }

    @Test
    void anUnreadyReport_isRecognized_afterTheRegistrationHasLeftTheHistory() {
        owner.registerAs(NodeRole.MEMBER, 1, 1);
        int truncated = owner.history().size();
        owner.decide(new ReportReady(NodeId.of(1), 1, 1, false, false, true, clock.instant()));

        replicated.begin(
                ALPHA, owner.state(), history().subList(truncated, history().size()));

        assertThat(events.find(CHANGES).events()).map(GatewayEvent::summary).containsExactly("Node 1 became unready");
    }

    @Test
    void anEntryOfAnEarlierRelease_statesNeitherACauseNorATime() {
        owner.register(1, 11);
        owner.expire(1);
        List<LogEntry> stored =
                owner.history().stream().map(change -> new LogEntry(change, 1)).toList();

        replicated.begin(ALPHA, owner.state(), stored);

        List<GatewayEvent> listed = events.find(CHANGES).events().reversed();
        assertThat(listed)
                .map(GatewayEvent::summary)
                .containsExactly(
                        "Node 1 was listed as active",
                        "The cluster had yet to form in epoch 1",
                        "Node 1 was the leader",
                        "Node 1 was listed as failed",
                        "The cluster had no leader");
        assertThat(listed).noneMatch(event -> event.source().isTimeKnown());
    }

    @Test
    void theList_saysWhereTheSharedHistoryBegins_onlyIfItHasLostEntries() {
        owner.register(1, 11);
        replicated.begin(ALPHA, owner.state(), history());
        replicated.begin(BETA, owner.state(), history().subList(1, 3));

        assertThat(events.find(CHANGES.inNamespace("alpha")).coverage().sharedSince())
                .isEmpty();
        assertThat(events.find(CHANGES).coverage().sharedSince())
                .hasValue(history().get(1).time());
        assertThat(events.find(CHANGES.within(Set.of("alpha"))).coverage().sharedSince())
                .as("I1")
                .isEmpty();
    }

    @Test
    void aChangeThatWasLoggedButLostInACrash_doesNotHideTheNextOwnersChange() throws IOException {
        SynchronousNamespace next = new SynchronousNamespace();
        owner.register(1, 11);
        logChange(0);
        next.register(2, 22);
        replicated.begin(ALPHA, next.state(), next.entries().subList(0, 1));
        assertThat(events.find(CHANGES.with(CHANGES.filter().aboutNode(2))).events())
                .hasSize(1);
    }

    @Test
    void aChangeThatThisGatewayCommits_isListedOnce_andOnlyOtherEventsAreLocal() throws IOException {
        replicated.begin(ALPHA, owner.state(), List.of());
        replicated.promoted(ALPHA, owner.state().startedAs(7), Ownership.PERMANENT);
        trail.record(AuditEvent.of(clock.instant(), AuditEvent.Kind.NAMESPACE_OPENED)
                .in(ALPHA)
                .with("revision", 0));
        owner.startBranch(7);
        owner.register(1, 11);
        logChange(0);
        replicated.committed(ALPHA, owner.state(), history());

        trail.record(
                AuditEvent.of(clock.instant(), AuditEvent.Kind.NAMESPACE_CLOSED).in(ALPHA));
        owner.startBranch(8);
        owner.register(2, 22);
        replicated.committed(ALPHA, owner.state(), history().subList(3, 4));

        assertThat(events.find(EventQuery.newest(10, EventFilter.ALL).inNamespace("alpha"))
                        .events())
                .extracting(event -> event.source().origin(), GatewayEvent::summary)
                .containsExactlyInAnyOrder(
                        tuple(EventOrigin.LOCAL, "This gateway became the owner of the namespace"),
                        tuple(EventOrigin.AUDIT_LOG, "Node 1 registered"),
                        tuple(
                                EventOrigin.LOCAL,
                                "This gateway gave up the namespace, so that another gateway can take it over"),
                        tuple(EventOrigin.REPLICATED, "Node 2 registered"));
    }

    @Test
    void aTakeover_namesBothGateways_evenIfTheNamespaceHadNoOwnerInBetween() {
        replicated.begin(ALPHA, owner.state(), List.of());
        for (String id : List.of("other", "other", "", "self", "", "self", "other")) {
            status = ownedBy(id);
            replicated.checkOwners();
        }
        assertThat(events.find(EventQuery.newest(10, EventFilter.ALL).inNamespace("alpha"))
                        .events())
                .extracting(GatewayEvent::summary)
                .containsExactly(
                        "Gateway other:8090 took over the namespace from this gateway",
                        "This gateway took over the namespace from gateway other:8090");
    }

    @Test
    void i1_aFloodOfChanges_isBounded_andInvisibleToAnotherTenant() {
        owner.register(1, 11);
        replicated.begin(BETA, owner.state(), history());
        EventQuery asBeta = CHANGES.within(Set.of("beta"));
        EventPage before = events.find(asBeta);
        assertThat(before.events()).hasSize(3);

        for (int i = 0; i < RegistryStore.RETAINED_ENTRIES / 2; i++) {
            owner.suspect(1);
            owner.recover(1);
        }
        List<LogEntry> flood = history();
        for (String name : List.of("gamma", "delta", "omega")) {
            replicated.begin(new NamespaceName(name), NamespaceState.empty(clock.instant()), List.of());
            replicated.committed(new NamespaceName(name), owner.state(), flood);
        }
        assertThat(events.find(CHANGES.inNamespace("gamma")).events()).hasSize(RegistryStore.RETAINED_ENTRIES);
        assertThat(events.find(asBeta)).isEqualTo(before);
        assertThat(events.find(asBeta.inNamespace("gamma")).events()).isEmpty();
    }

    /** @param id the owner of the namespace alpha, or an empty string if it has none */
    private static ClusterStatus ownedBy(String id) {
        return new ClusterStatus(
                "self", List.of(member("self"), member("other")), List.of(), Map.of(id, List.of("alpha")), "");
    }

    private static Member member(String id) {
        return new Member(
                id,
                id + ":8090",
                "",
                new HostPort(id, 8092),
                id,
                "1",
                1,
                Instant.EPOCH,
                Map.of(),
                false,
                Set.of(),
                Reachability.FULL,
                false,
                false,
                0,
                Instant.EPOCH);
    }

    private List<LogEntry> history() {
        return List.copyOf(owner.entries());
    }

    private void logChange(int index) throws IOException {
        trail.record(AuditEvent.of(clock.instant(), AuditEvent.Kind.CHANGE)
                .in(ALPHA)
                .with("method", history().get(index).cause().method())
                .with("changes", List.of(ChangeFields.of(history().get(index)))));
    }
}
