package io.rollcall.server.tenant.deletion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.DeletedNameBudget;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.audit.AuditTrailFixture;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.deletion.NamespaceDeletion.Completion;
import io.rollcall.server.tenant.namespace.TestNamespaces;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.team.Teams;
import io.rollcall.server.testing.DiscardingAuditSink;
import io.rollcall.server.testing.FakeRegistryStore;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that deleted names are charged to their tenant. */
class NamespaceDeleterTest extends AuditTrailFixture {
    /** With this heap, the memory budget is 12 MiB, of which one tenant's deleted names may take a quarter. */
    private static final long HEAP_BYTES = 48 << 20;

    private static final int MAX_NAMES = 1_024;
    private static final Administrator ADMIN = new Administrator("admin", List.of());

    @Test
    void i4_theDeletedNamesOfATeam_limitItsNewNames_butNeitherItsNodesNorOtherTenants() throws Exception {
        DamagedRecords store = new DamagedRecords(new TestNamespaces.Store());
        GatewayBudget budget = new GatewayBudget(HEAP_BYTES, 1_000);
        Namespaces records = new Namespaces(store, (_, _, _) -> {}, budget, clock);
        Teams teams = new Teams(store, records, budget, new SecureRandom());
        String team = teams.create(ADMIN, "ci", 10, false).id();
        Completion completion = new Completion(clock.instant(), "fake", 0);
        for (int job = 0; job < MAX_NAMES; job++) {
            NamespaceDeletion deletion = NamespaceDeletion.started("ci-" + job, team, ADMIN, clock.instant(), null)
                    .with(completion);
            store.commit(List.of(
                    new Change(Kind.NAMESPACE_DELETION, deletion.namespace(), null, StoredRecords.toJson(deletion))));
        }
        NamespaceName running = new NamespaceName("ci-db");
        NamespaceName next = new NamespaceName("ci-next");
        Alarms alarms = new Alarms(clock, _ -> {});
        BasePart base = new BasePart(null, null, alarms, _ -> {}, null, null, budget.tenants(), clock, () -> 0);

        try (Registry registry = Registry.open(
                new FakeRegistryStore(), new DiscardingAuditSink(), List.of(), List.of(budget), clock, () -> 0)) {
            Deletions deletions = new Deletions(base, store, registry, log.audit, budget);
            NamespaceDeleter deleter = new NamespaceDeleter(
                    deletions, records, teams, registry, new CertificateBlocklist(store, budget), store, clock);
            assertThat(budget.memory().claimed()).isEqualTo((long) MAX_NAMES * DeletedNameBudget.NAME_BYTES);

            assertThatThrownBy(() -> deleter.requireUnused(next, NamespaceKind.MANAGED))
                    .isInstanceOf(ChangeRefusedException.class)
                    .hasMessageContaining("the names of the team's deleted namespaces have used their part");
            deleter.requireUnused(new NamespaceName("ci-7"), NamespaceKind.MANAGED);
            deleter.requireUnused(new NamespaceName("shop"), NamespaceKind.MANAGED);
            budget.tenants().put(running.value(), team);
            registry.serve(running);
            for (int connection = 0; connection < 20; connection++) {
                budget.of(running).openConnection();
            }

            deletions.remove(deletions.find(new NamespaceName("ci-0")).orElseThrow());
            deleter.requireUnused(next, NamespaceKind.MANAGED);
        }
    }
}
