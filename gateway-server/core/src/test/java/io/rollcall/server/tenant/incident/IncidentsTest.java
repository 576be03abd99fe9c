package io.rollcall.server.tenant.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.history.HistoryLogs;
import io.rollcall.server.tenant.namespace.TestNamespaces;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.testing.StoredFixtures;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IncidentsTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final TestNamespaces.Store store = new TestNamespaces.Store();
    private GatewayBudget budget;
    private HistoryLogs<IncidentLog> incidents;

    @BeforeEach
    void createNamespace() throws IOException {
        createNamespace("first");
        incidents = open();
    }

    @Test
    void h5_aGateway_cannotOverwriteALogThatItHasNotSeen() throws IOException {
        HistoryLogs<IncidentLog> formerOwner = open();
        IncidentLog empty = log();
        IncidentLog stored = incidents.replace(empty, withIncidents(empty, 2));

        for (int attempt = 0; attempt < 2; attempt++) { // The first conflict refreshes the former owner's cache.
            assertThatThrownBy(() -> formerOwner.replace(empty, withIncidents(empty, 1)))
                    .isInstanceOf(WriteConflictException.class);
        }
        assertThat(open().of(ALPHA)).contains(stored);
    }

    @Test
    void i1_theNextUserOfAName_neitherSeesNorReceivesTheIncidentsOfTheLast() throws IOException {
        IncidentLog ofFirst = incidents.replace(log(), withIncidents(log(), 1));
        createNamespace("second");

        assertThatThrownBy(() -> incidents.replace(ofFirst, withIncidents(ofFirst, 2)))
                .isInstanceOf(WriteConflictException.class);
        incidents = open();
        assertThat(log().incidents()).isEmpty();
        assertThat(incidents.replace(log(), withIncidents(log(), 3)).incidents())
                .hasSize(3);
    }

    @Test
    void i4_withoutRoom_theOldestIncidentsAreDropped_andOtherRecordsStillFit() throws IOException {
        NamespaceBudget alpha = budget.of(ALPHA);
        long others = 0;
        while (alpha.tryAddRecords(1 << 10)) {
            others += 1 << 10;
        }
        alpha.addRecords(-40 << 10);
        IncidentLog full = withIncidents(log(), 50);

        IncidentLog stored = incidents.replace(log(), full);

        assertThat(stored.incidents())
                .hasSizeBetween(2, 49)
                .endsWith(full.incidents().get(49));
        assertThat(stored.droppedUntil()).isNotNull();
        assertThat(alpha.hasRoomForRecords(32 << 10)).isTrue();
        assertThat(alpha.hasRoomForRecords(34 << 10)).isFalse();

        alpha.addRecords(-others / 2);
        assertThat(incidents.replace(stored, full)).isEqualTo(full);
    }

    private void createNamespace(String id) throws IOException {
        String prefix = "NAMESPACE alpha ";
        String json = StoredFixtures.lines("records.txt").stream()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length())
                .replace("id1", id);
        store.commit(List.of(new Change(Kind.NAMESPACE, "alpha", store.get(Kind.NAMESPACE, "alpha"), json)));
    }

    private HistoryLogs<IncidentLog> open() throws IOException {
        budget = new GatewayBudget(64 << 20, 1_000);
        return IncidentLog.loadAll(store, new Namespaces(store, (_, _, _) -> {}, budget, Clock.systemUTC()), budget);
    }

    private IncidentLog log() {
        return incidents.of(ALPHA).orElseThrow();
    }

    private static IncidentLog withIncidents(IncidentLog before, int count) {
        IncidentLog log = IncidentLog.empty(before.namespace());
        Incident.Cause cause = new Incident.Cause("stopped", "node 1 went offline", 1, null, 1);
        for (int number = 0; number < count; number++) {
            Instant start = Instant.ofEpochSecond(1_000L * number);
            log = log.failing(new Incident(true, start, null, cause, null, null))
                    .recovered(start.plusSeconds(9));
        }
        return log;
    }
}
