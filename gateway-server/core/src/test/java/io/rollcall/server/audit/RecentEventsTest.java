package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.EventPage;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.EventId;
import io.rollcall.adminui.EventQuery;
import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.auth.cert.HandshakeFailure;
import io.rollcall.server.auth.cert.PresentedCertificate;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.testing.FakeRegistryStore;
import io.rollcall.server.testing.ForwardingStore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the in-memory audit events that the console displays. */
class RecentEventsTest extends AuditTrailFixture {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final EventQuery CHANGES = EventQuery.newest(100).ofKind(EventKind.CHANGE);

    private final List<EventPage> shownAtCommit = new ArrayList<>();
    private boolean isDiskFull;

    /** A store that records, just before each commit, which change events the console would display at that moment. */
    private final class ObservingStore extends ForwardingStore {
        ObservingStore() {
            super(new FakeRegistryStore());
        }

        @Override
        public void commit(List<NamespaceChanges> batch) throws IOException {
            shownAtCommit.add(trail.recent().find(CHANGES));
            if (isDiskFull) {
                throw new IOException("no space left");
            }
            super.commit(batch);
        }
    }

    @Test
    void d2_aChange_isVisibleOnlyAfterItIsCommitted() throws Exception {
        ChangeAudit audit = new ChangeAudit(trail, limiter, clock);
        try (Registry registry =
                Registry.open(new ObservingStore(), audit, List.of(ALPHA), List.of(audit), clock, System::nanoTime)) {
            Registrations.register(registry.of(ALPHA), NODE_1, 1, 11);
            assertThat(shownAtCommit.get(0).events()).isEmpty();
            assertThat(trail.recent().find(CHANGES).events()).singleElement().satisfies(event -> {
                assertThat(event.descriptions())
                        .containsExactly(
                                "node 1 registered",
                                "node 1 was chosen as the bootstrap node for epoch 1",
                                "node 1 became the leader");
                assertThat(event.summary())
                        .isEqualTo(
                                "Node 1 registered, was chosen as the bootstrap node for epoch 1 and became the leader");
                assertThat(event.node()).hasValue(1);
                assertThat(event.address()).isEqualTo("127.0.0.1:4711");
            });

            isDiskFull = true;
            assertThatThrownBy(() -> Registrations.register(registry.of(ALPHA), NODE_1, 2, 22));
            trail.flush();
            assertThat(trail.recent().find(CHANGES).events())
                    .extracting(GatewayEvent::descriptions)
                    .noneMatch(descriptions -> descriptions.contains("node 2 registered"));
        }
    }

    @Test
    void anEvent_hasItsAuditLogLineNumber() throws Exception {
        trail.record(List.of(refusal("alpha", 1), refusal("alpha", 2)));
        trail.record(List.of(refusal("alpha", 3)));
        List<GatewayEvent> shown = trail.recent().find(EventQuery.newest(3)).events();
        assertThat(shown).extracting(GatewayEvent::message).containsExactly("3", "2", "1");
        assertThat(shown.get(0).line()).hasValue(directory.all().size());
        assertThat(directory
                        .all()
                        .get((int) shown.get(1).line().orElseThrow() - 1)
                        .get("message")
                        .asText())
                .isEqualTo("2");
    }

    @Test
    void anUntrustedCertificate_hasNoNamespace_andHasARemedy() throws Exception {
        new AccessAudit(trail, limiter, clock)
                .handshakeFailed(new HandshakeFailure(
                        HandshakeFailure.Reason.CERTIFICATE_UNTRUSTED,
                        "203.0.113.7:4000",
                        "not issued by a trusted CA",
                        new PresentedCertificate("spiffe://x/ns/alpha/node/7", ALPHA, "CN=x", "CN=y", "ab")));
        trail.flush();
        GatewayEvent event = trail.recent().find(EventQuery.newest(1)).events().get(0);
        assertThat(event.namespace()).isEmpty();
        assertThat(event.node()).isEmpty();
        assertThat(event.caller()).isEqualTo("spiffe://x/ns/alpha/node/7");
        assertThat(event.remedy()).contains("trust bundle");
    }

    @Test
    void aFloodInOneNamespace_doesNotEvictOtherEvents() {
        RecentEvents small = new RecentEvents(100_000);
        small.written(List.of(refusal("beta", 1)), 1);
        small.written(List.of(AuditEvent.of(clock.instant(), Kind.GATEWAY_STARTED)), 2);
        for (int line = 3; line < 2_000; line++) {
            small.written(List.of(refusal("alpha", line)), line);
        }
        assertThat(small.find(EventQuery.newest(9).inNamespace("beta")).events())
                .hasSize(1);
        assertThat(small.find(EventQuery.newest(9).ofKind(EventKind.GATEWAY)).events())
                .hasSize(1);
        List<GatewayEvent> flood =
                small.find(EventQuery.newest(2_000).inNamespace("alpha")).events();
        assertThat(flood).hasSizeBetween(80, 170);
        assertThat(flood.get(0).line()).hasValue(1_999);
    }

    @Test
    void aConsoleUsersFlood_doesNotEvictAccountChanges() {
        RecentEvents small = new RecentEvents(100_000);
        small.written(
                List.of(consoleEvent(Kind.CONSOLE_ACTION, "admin")
                        .with("method", "add-account")
                        .accepted()),
                1);
        for (int line = 4; line < 1_000; line += 3) {
            small.written(
                    List.of(
                            consoleEvent(Kind.SIGN_IN, "anna").accepted(),
                            consoleEvent(Kind.CONSOLE_ACTION, "anna")
                                    .with("method", "change-password")
                                    .accepted(),
                            consoleEvent(Kind.CONSOLE_ACTION, "anna")
                                    .with("method", "POST /" + line)
                                    .refused("FORBIDDEN")),
                    line);
        }
        assertThat(small.find(EventQuery.newest(1_000)).events())
                .extracting(GatewayEvent::method)
                .contains("add-account");
    }

    private AuditEvent consoleEvent(Kind kind, String user) {
        return AuditEvent.of(clock.instant(), kind).with("caller", "console/" + user);
    }

    @Test
    void pagination_hasNoGapsOrDuplicates() {
        RecentEvents recent = new RecentEvents();
        recent.written(
                IntStream.rangeClosed(1, 25)
                        .mapToObj(line -> refusal("alpha", line))
                        .toList(),
                25);
        List<Long> seen = new ArrayList<>();
        EventQuery query = EventQuery.newest(10);
        EventPage page = recent.find(query);
        page.events().forEach(event -> seen.add(event.line().orElseThrow()));
        while (page.hasOlder()) {
            page = recent.find(
                    query.olderThan(page.events().get(page.events().size() - 1).id()));
            page.events().forEach(event -> seen.add(event.line().orElseThrow()));
        }
        assertThat(seen)
                .containsExactlyElementsOf(IntStream.iterate(25, line -> line > 0, line -> line - 1)
                        .mapToObj(Long::valueOf)
                        .toList());
    }

    @Test
    void controlCharacters_reachNeitherTheAuditLogNorTheConsole() throws Exception {
        trail.record(List.of(refusal("alpha", 1).with("message", "a\u001B\u007F\u009B\u2028\u202Eé")));

        assertThat(directory.all())
                .last()
                .satisfies(line -> assertThat(line.get("message").asText()).isEqualTo("a?????é"));
        assertThat(trail.recent().find(EventQuery.newest(1)).events().get(0).message())
                .isEqualTo("a?????é");
    }

    @Test
    void i1_aTenantsEvents_areTheSame_whateverOtherTenantsDo() {
        Instant start = clock.instant();
        RecentEvents quiet = new RecentEvents();
        RecentEvents busy = new RecentEvents();
        busy.written(List.of(AuditEvent.of(start.minusSeconds(60), Kind.REFUSAL).in(new NamespaceName("beta"))), 1);
        for (int i = 1; i <= 3; i++) {
            quiet.written(List.of(notCommitted(start, i)), i);
            busy.written(List.of(refusal("beta", i), notCommitted(start, 2 * i + 1)), 2 * i + 1);
        }

        EventQuery query = EventQuery.newest(2).within(Set.of("alpha"));
        EventPage expected = quiet.find(query);
        EventPage actual = busy.find(query);
        assertThat(actual.events())
                .map(GatewayEvent::redacted)
                .hasSize(2)
                .isEqualTo(
                        expected.events().stream().map(GatewayEvent::redacted).toList());
        assertThat(actual.since()).isEqualTo(expected.since());
    }

    private static AuditEvent notCommitted(Instant time, long line) {
        return AuditEvent.of(time, Kind.NOT_COMMITTED)
                .in(ALPHA)
                .with("first_line", line)
                .with("last_line", line);
    }

    @Test
    void i1_theAddressOfAConsoleUser_isHiddenFromTenants_alsoInARegistryChange() {
        AuditEvent removal = AuditEvent.of(clock.instant(), Kind.CHANGE)
                .in(ALPHA)
                .with("caller", "console/admin")
                .with("from", "10.9.8.7");

        GatewayEvent event = EventDescriber.of(new EventId("alpha", 1), 1, removal);

        assertThat(event.address()).isEqualTo("10.9.8.7");
        assertThat(event.redacted().address()).isEmpty();
    }

    @Test
    void anExpiredCertificateFromTheNamespacesCa_isVisibleToTheNamespace() throws Exception {
        new AccessAudit(trail, limiter, clock)
                .handshakeFailed(new HandshakeFailure(
                        HandshakeFailure.Reason.CERTIFICATE_EXPIRED,
                        "203.0.113.7:4000",
                        "the certificate expired",
                        new PresentedCertificate("spiffe://x/ns/alpha/node/7", ALPHA, "CN=x", "CN=y", "ab")));
        trail.flush();

        assertThat(trail.recent()
                        .find(EventQuery.newest(9).within(Set.of("alpha")).aboutNode(7))
                        .events())
                .singleElement()
                .satisfies(event -> {
                    assertThat(event.remedy()).contains("renew");
                    assertThat(event.isCallerUnverified()).isTrue();
                });
    }

    private AuditEvent refusal(String namespace, int number) {
        return AuditEvent.of(clock.instant(), Kind.REFUSAL)
                .in(new NamespaceName(namespace))
                .with("caller", "spiffe://x/ns/" + namespace + "/node/1")
                .refused("TOKEN_EXPIRED")
                .with("message", Integer.toString(number));
    }
}
