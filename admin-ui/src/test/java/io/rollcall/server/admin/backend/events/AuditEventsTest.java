package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.cert.PresentedCertificate;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.view.EventFilter;
import io.rollcall.server.admin.view.EventKind;
import io.rollcall.server.admin.view.EventOrigin;
import io.rollcall.server.admin.view.EventPage;
import io.rollcall.server.admin.view.EventPeriod;
import io.rollcall.server.admin.view.EventQuery;
import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditEvent;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditTrailFixture;
import io.rollcall.server.store.audit.FailureCause;
import io.rollcall.server.store.audit.TestLog;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the events that the console reads from the audit log. */
class AuditEventsTest extends AuditTrailFixture {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final EventQuery CHANGES = EventQuery.newest(100, EventFilter.ALL.ofKind(EventKind.CHANGE));

    private final List<EventPage> shownAtCommit = new ArrayList<>();
    private final Map<String, String> namespaceIds = new HashMap<>();
    private boolean isDiskFull;

    private EventPage find(EventQuery query) {
        return standalone(log.audit).find(query);
    }

    private AuditEvents standalone(Audit audit) {
        return new AuditEvents(
                audit,
                new ReplicatedEvents(audit, Optional::empty, _ -> {}, clock),
                name -> Optional.ofNullable(namespaceIds.get(name)),
                new MachineNames((_, _) -> Optional.empty()));
    }

    private void createAlpha(String id) {
        namespaceIds.put("alpha", id);
        trail.identifyNamespaces(name -> namespaceIds.getOrDefault(name.value(), ""));
    }

    private void restart() throws IOException {
        log.close();
        log = TestLog.open(temp, clock, () -> 0);
        trail = log.audit.trail();
    }

    /** A store that records, just before each commit, which change events the console would display at that moment. */
    private final class ObservingStore extends ForwardingStore {
        ObservingStore() {
            super(new FakeRegistryStore());
        }

        @Override
        public void commit(List<NamespaceChanges> batch) throws IOException {
            shownAtCommit.add(find(CHANGES));
            if (isDiskFull) {
                throw new IOException("no space left");
            }
            super.commit(batch);
        }
    }

    @Test
    void d2_aChange_isVisibleOnlyAfterItIsCommitted_alsoAfterARestart() throws Exception {
        Audit audit = log.audit;
        try (Registry registry = Registry.open(
                new ObservingStore(),
                audit.changes(),
                List.of(ALPHA),
                List.of(audit.namespaces()),
                clock,
                System::nanoTime)) {
            Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
            assertThat(shownAtCommit.getFirst().events()).isEmpty();
            assertThat(find(CHANGES.with(CHANGES.filter().aboutNode(1))).events())
                    .singleElement()
                    .satisfies(event -> {
                        assertThat(event.details().descriptions())
                                .containsExactly(
                                        "node 1 registered",
                                        "node 1 was chosen as the bootstrap node for epoch 1",
                                        "node 1 became the leader");
                        assertThat(event.summary())
                                .isEqualTo(
                                        "Node 1 registered, was chosen as the bootstrap node for epoch 1 and became the leader");
                        assertThat(event.request().address()).isEqualTo("127.0.0.1:4711");
                    });
            isDiskFull = true;
            assertThatThrownBy(() -> Registrations.register(registry.of(ALPHA), NODE_1, 2, 22))
                    .hasMessageContaining("could not be written to the store");
            assertThat(find(CHANGES).events()).hasSize(1);
        }
        restart();
        assertThat(find(CHANGES).events())
                .map(event -> event.details().descriptions().getFirst())
                .containsExactly("changes were written to the audit log, but were not committed", "node 1 registered");
    }

    @Test
    void i1_theEventsOfADeletedNamespace_areVisibleOnlyToUsersOfAllNamespaces() throws Exception {
        createAlpha("first");
        trail.record(refusal("beta", 1));
        trail.record(refusal("alpha", 2));
        restart();
        createAlpha("second");
        EventQuery refusals = EventQuery.newest(9, EventFilter.ALL.ofKind(EventKind.REFUSAL));
        assertThat(find(refusals.within(Set.of("alpha"))))
                .isEqualTo(new EventPage(
                        List.of(),
                        Optional.empty(),
                        new EventPage.Coverage(EventPage.Stop.END, Optional.empty(), Optional.empty())));

        clock.advance(Duration.ofMillis(1));
        trail.record(refusal("alpha", 3));
        assertThat(find(refusals.within(Set.of("alpha", "beta"))).events())
                .map(event -> event.details().message())
                .containsExactly("3", "1");
        assertThat(find(refusals.inNamespace("alpha")).events())
                .map(event -> event.details().message())
                .containsExactly("3", "2");
    }

    @Test
    void i1_anEventThatWasQueuedForADeletedNamespace_isHidden_whateverItsTime() throws Exception {
        createAlpha("first");
        clock.advance(Duration.ofDays(400));
        trail.enqueue(refusal("alpha", 1));
        clock.advance(Duration.ofDays(-400));
        createAlpha("second");
        trail.record(refusal("alpha", 2));

        assertThat(find(EventQuery.newest(9, EventFilter.ALL).within(Set.of("alpha")))
                        .events())
                .map(event -> event.details().message())
                .containsExactly("2");
    }

    @Test
    void aStandaloneGateway_labelsNoEventAsLocal() throws Exception {
        trail.record(refusal("alpha", 1));
        assertThat(find(EventQuery.newest(9, EventFilter.ALL)).events())
                .extracting(event -> event.source().origin())
                .containsOnly(EventOrigin.AUDIT_LOG);
    }

    @Test
    void events_keepTheirIdsAndRecordNumbersAcrossARestart() throws Exception {
        trail.enqueue(refusal("alpha", 1));
        trail.record(refusal("alpha", 2));
        EventQuery query = EventQuery.newest(9, EventFilter.ALL).inNamespace("alpha");
        List<GatewayEvent> before = find(query).events();
        restart();
        trail.record(refusal("alpha", 3));
        List<GatewayEvent> after = find(query).events();
        assertThat(after).map(event -> event.details().message()).containsExactly("3", "2", "1");
        assertThat(after).map(event -> event.source().line().orElseThrow()).containsExactly(3L, 2L, 1L);
        assertThat(after.subList(1, 3)).isEqualTo(before);
    }

    private void refuseCertificate(HandshakeFailure.Reason reason) throws IOException {
        PresentedCertificate certificate = new PresentedCertificate(
                "spiffe://x/ns/alpha/node/7", new Caller.NodeCaller(ALPHA, NodeId.of(7)), "CN=x", "CN=y", "ab", "");
        log.audit.access().handshakeFailed(new HandshakeFailure(reason, "203.0.113.7:4000", "refused", certificate));
        log.flush();
    }

    @Test
    void anUntrustedCertificate_hasNoNamespace_andHasARemedy() throws Exception {
        refuseCertificate(HandshakeFailure.Reason.CERTIFICATE_UNTRUSTED);
        GatewayEvent event =
                find(EventQuery.newest(1, EventFilter.ALL)).events().getFirst();
        assertThat(event.namespace()).isEmpty();
        assertThat(event.details().nodes()).isEmpty();
        assertThat(event.request().caller()).isEqualTo("spiffe://x/ns/alpha/node/7");
        assertThat(event.failure().remedy()).contains("trust bundle");
    }

    @Test
    void anExpiredCertificateFromTheNamespacesCa_isVisibleToTheNamespace_butIsNotInItsChain() throws Exception {
        refuseCertificate(HandshakeFailure.Reason.CERTIFICATE_EXPIRED);
        assertThat(find(EventQuery.newest(9, EventFilter.ALL.aboutNode(7)).within(Set.of("alpha")))
                        .events())
                .singleElement()
                .satisfies(event -> {
                    assertThat(event.failure().remedy()).contains("renew");
                    assertThat(event.isCallerUnverified()).isTrue();
                });
        assertThat(log.with("chain", "alpha")).isEmpty();
    }

    private static EventQuery search(String text) {
        return query(text, EventPeriod.ALWAYS);
    }

    private static EventQuery query(String text, EventPeriod period) {
        return EventQuery.newest(9, EventFilter.ALL.withText(text).during(period));
    }

    @Test
    void aPeriod_includesItsFirstAndLastSecond_andIsFoundBehindMoreRecordsThanASearchExamines() throws Exception {
        Instant start = clock.instant();
        for (int i = 0; i < 8; i++) {
            trail.enqueue(refusal("alpha", i));
            clock.advance(Duration.ofMillis(i % 2 == 0 ? 999 : 1));
        }
        for (int i = 0; i <= AuditEvents.SCAN_LIMIT; i++) {
            trail.enqueue(refusal("alpha", 100));
        }
        log.flush();
        EventPeriod period = new EventPeriod(Optional.of(start.plusMillis(1_500)), Optional.of(start.plusSeconds(2)));
        for (String text : List.of("", "refused")) {
            EventPage page = find(query(text, period));
            assertThat(page.events()).map(event -> event.details().message()).containsExactly("5", "4", "3", "2");
            assertThat(page.next()).isEmpty();
            assertThat(find(query(text, period).olderThan(page.events().get(1).id()))
                            .events())
                    .map(event -> event.details().message())
                    .containsExactly("3", "2");
        }
    }

    @Test
    void i1_aPeriod_revealsNoEventOfADeletedNamespace() throws Exception {
        createAlpha("first");
        trail.record(refusal("alpha", 1));
        createAlpha("second");
        EventQuery query = query("", new EventPeriod(Optional.of(Instant.EPOCH), Optional.of(clock.instant())));
        assertThat(find(query).events()).hasSize(1);
        assertThat(find(query.within(Set.of("alpha"))).events()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            CHANGE,             ,               CHANGE,        true
            CONSOLE_ACTION,     ,               ACTION,        true
            CONSOLE_ACTION,     FAILED,         ACTION,        true
            ENROLLMENT,         ,               ENROLLMENT,    true
            ENROLLMENT,         FAILED,         ENROLLMENT,    true
            IDENTITY_FORGOTTEN, ,               ENROLLMENT,    true
            CONFIGURATION,      ,               CONFIGURATION, true
            GATEWAY_STARTED,    ,               GATEWAY,       true
            TOKEN,              ,               ACCESS,        false
            CONNECTION,         ,               ACCESS,        false
            REFUSAL,            NOT_OWNER,      REFUSAL,       false
            DISCONNECTED,       SHUTTING_DOWN,  REFUSAL,       false
            ENROLLMENT,         KEY_EXPIRED,    REFUSAL,       false
            SIGN_IN,            ,               CONSOLE,       false
            SIGN_IN,            WRONG_PASSWORD, CONSOLE,       false
            CONSOLE_ACTION,     FORBIDDEN,      CONSOLE,       false
            """)
    void onlyChangesAndActions_areActivity_andEachEventIsFoundByItsKind(
            Kind type, String reason, EventKind kind, boolean isActivity) throws Exception {
        AuditEvent event = AuditEvent.of(clock.instant(), type).in(ALPHA);
        trail.record(reason == null ? event.accepted() : event.refused(reason));
        assertThat(find(EventQuery.newest(9, EventFilter.ALL.ofKind(kind))).events())
                .hasSize(1);
        assertThat(find(EventQuery.newest(9, EventFilter.ALL.ofActivity())).events())
                .hasSize(isActivity ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            CONSOLE_ACTION,     conflict, refused, failed to
            CONSOLE_ACTION,     timeout,  unknown, (outcome unknown)
            CONSOLE_ACTION,     bug,      unknown, (outcome unknown)
            ENROLLMENT,         conflict, refused, was refused
            ENROLLMENT,         timeout,  unknown, was not confirmed
            IDENTITY_FORGOTTEN, conflict, refused, could not be removed
            IDENTITY_FORGOTTEN, timeout,  unknown, may have been removed
            NAMESPACE_IDLE,     conflict, refused, could not be deleted
            NAMESPACE_IDLE,     timeout,  unknown, may have been deleted
            """)
    void aFailedWrite_isRecordedAsRefused_onlyIfItHadNoEffect(Kind type, String failure, String outcome, String words)
            throws Exception {
        FailureCause cause = switch (failure) {
            case "conflict" -> FailureCause.of(new WriteConflictException());
            case "timeout" -> FailureCause.of(new IOException(failure));
            default -> FailureCause.INTERNAL_ERROR;
        };

        trail.record(AuditEvent.of(clock.instant(), type).in(ALPHA).failed(cause));

        assertThat(log.with("outcome", outcome)).hasSize(1);
        assertThat(find(EventQuery.newest(1, EventFilter.ALL))
                        .events()
                        .getFirst()
                        .summary())
                .contains(words);
    }

    @Test
    void aSearch_isBounded_andItsCursorLeadsBehindAFlood() throws Exception {
        new ConsoleAudit(log.audit, clock)
                .recordAction(new Sender("admin", ""), AccountChange.ADD_ACCOUNT.action("needle"));
        trail.record(refusal("beta", 1).with("message", "needle"));
        clock.advance(Duration.ofSeconds(1));
        for (int i = 0; i <= AuditEvents.SCAN_LIMIT; i++) {
            trail.enqueue(refusal("alpha", i));
        }
        log.flush();

        EventPage first = find(search("needle"));
        EventPage second = find(search("needle").olderThan(first.next().orElseThrow()));

        assertThat(first.events()).isEmpty();
        assertThat(first.coverage().stop()).isEqualTo(EventPage.Stop.SCAN_LIMIT);
        assertThat(first.coverage().since().orElseThrow()).isAfterOrEqualTo(clock.instant());
        assertThat(second.events()).map(GatewayEvent::namespace).containsExactly("", "beta");
        assertThat(second.next()).isEmpty();
        assertThat(find(search("needle").inNamespace("beta")).events()).hasSize(1);
    }

    @Test
    void anUnreadableLog_isNotTakenForAnEmptyOne() throws Exception {
        trail.record(refusal("alpha", 1));
        log.sql("ALTER TABLE audit_scope RENAME TO away");

        assertThat(find(search("")).coverage().stop()).isEqualTo(EventPage.Stop.UNREADABLE);
        log.sql("ALTER TABLE away RENAME TO audit_scope");
        assertThat(find(search("")).events()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "RemoveNode, removed, Node 1 was removed",
        "RegisterNode, active, Node 1 registered",
        "LeaseSweep, failed, Node 1 failed (lease expired)"
    })
    void aRecordOfAnEarlierRelease_saysOnlyWhatItsMethodTells(String method, String status, String expected)
            throws Exception {
        trail.record(AuditEvent.of(clock.instant(), Kind.CHANGE)
                .in(ALPHA)
                .with("method", method)
                .with("changes", List.of(Map.of("node", 1, "status", status))));

        assertThat(find(CHANGES).events()).map(GatewayEvent::summary).containsExactly(expected);
    }

    @Test
    void pagination_hasNoGapsOrDuplicates_evenIfNamespacesShareTimestamps() throws Exception {
        for (int i = 0; i < 25; i++) {
            trail.enqueue(refusal("tenant-" + i % 3, i));
        }
        log.flush();
        EventQuery query = EventQuery.newest(4, EventFilter.ALL);
        EventPage page = find(query);
        List<GatewayEvent> seen = new ArrayList<>(page.events());
        while (page.next().isPresent()) {
            page = find(query.olderThan(seen.getLast().id()));
            seen.addAll(page.events());
        }
        assertThat(seen)
                .map(event -> 24 - Integer.parseInt(event.details().message()))
                .isEqualTo(IntStream.range(0, 25).boxed().toList());
    }

    @Test
    void controlCharacters_reachNeitherTheAuditLogNorTheConsole() throws Exception {
        trail.record(refusal("alpha", 1).with("message", "a\u001B\u007F\u009B\u2028\u202Eé"));
        assertThat(log.all().getFirst().get("message").asString()).isEqualTo("a?????é");
        assertThat(find(EventQuery.newest(1, EventFilter.ALL))
                        .events()
                        .getFirst()
                        .details()
                        .message())
                .isEqualTo("a?????é");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'{'", "'null'", "replace(text, '-01-', '-13-')", "replace(text, 'refusal', 'token')"})
    void aCorruptedRecord_isListedAsDamage(String corrupted) throws Exception {
        trail.record(refusal("alpha", 1));
        log.sql("UPDATE audit_record SET text = " + corrupted);
        assertThat(find(EventQuery.newest(1, EventFilter.ALL))
                        .events()
                        .getFirst()
                        .summary())
                .contains("modified or corrupted");
    }

    @Test
    void i1_aTenantsEvents_areTheSame_whateverOtherTenantsDo(@TempDir Path other) throws Exception {
        try (TestLog quiet = TestLog.open(other, clock, () -> 0)) {
            trail.record(AuditEvent.of(clock.instant().minusSeconds(60), Kind.REFUSAL)
                    .in(new NamespaceName("beta")));
            for (int i = 1; i <= 3; i++) {
                quiet.audit.trail().record(refusal("alpha", i));
                trail.enqueue(refusal("beta", i));
                trail.record(refusal("alpha", i));
            }
            EventQuery query = EventQuery.newest(2, EventFilter.ALL).within(Set.of("alpha"));
            assertThat(find(query)).isEqualTo(standalone(quiet.audit).find(query));
            assertThat(find(query).events()).hasSize(2);
            assertThat(find(query.inNamespace("beta"))).isEqualTo(find(query.inNamespace("unknown")));
        }
    }

    @Test
    void i1_theAddressOfAConsoleUser_isHiddenFromTenants_alsoInARegistryChange() throws Exception {
        trail.record(AuditEvent.of(clock.instant(), Kind.CHANGE)
                .in(ALPHA)
                .with("caller", "console/admin")
                .with("from", "10.9.8.7"));
        GatewayEvent event = find(CHANGES).events().getFirst();
        assertThat(event.request().address()).isEqualTo("10.9.8.7");
        assertThat(event.redacted().request().address()).isEmpty();
    }

    private AuditEvent refusal(String namespace, int number) {
        return AuditEvent.of(clock.instant(), Kind.REFUSAL)
                .in(new NamespaceName(namespace))
                .with("caller", "spiffe://x/ns/" + namespace + "/node/1")
                .refused("TOKEN_EXPIRED")
                .with("message", Integer.toString(number));
    }
}
