package io.rollcall.server.tenant.namespace;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.identity.Identities;
import io.rollcall.server.tenant.identity.RenewalLog;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys;
import io.rollcall.server.tenant.kubernetes.LocalCluster;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.team.Teams;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The parts of one gateway that store and serve namespaces. */
public final class TestNamespaces implements Reloadable {
    final Namespaces records;
    final EnrollmentState state;
    final ServedNamespaces served;
    final NamespaceEditor editor;
    final NamespaceQuotas quotas = TestQuotas.of(Map.of());
    private final NamespaceUpdater updater;

    public TestNamespaces(
            RecordStore store, GatewayConfig initial, TrustPolicyLoader loader, Alarms alarms, Clock clock) {
        AtomicReference<GatewayConfig> config = new AtomicReference<>(initial);
        Teams teams;
        SecureRandom random = new SecureRandom();
        try {
            records = new Namespaces(store, (_, _, _) -> {}, quotas.budget(), clock);
            teams = new Teams(store, records, quotas.budget(), random);
            JoinTokens tokens = new JoinTokens(store, quotas.budget(), _ -> {}, random, clock);
            Identities identities = new Identities(store, tokens, quotas.budget(), _ -> {}, _ -> {}, clock);
            ManagedNamespaces managed = new ManagedNamespaces(records, Optional.empty(), () -> "", random, clock);
            state = new EnrollmentState(
                    managed, tokens, identities, new RenewalLog(identities, Instant.MIN), new DamagedRecords(store));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        served = new ServedNamespaces(state, loader, quotas, config::get, alarms, clock);
        // Without a master key, the gateway fetches no keys for Kubernetes rules, so it needs no threads for that.
        KubernetesKeys keys =
                new KubernetesKeys(LocalCluster.ofThisProcess(), quotas.budget(), alarms, null, null, null);
        updater = new NamespaceUpdater(state.namespaces(), served, keys, config);
        editor = new NamespaceEditor(state.namespaces(), teams, updater, loader);
    }

    /** Returns a request by an administrator of all namespaces to create or update a namespace. */
    public static NamespaceEditor.Request toApply(NamespaceDocument document) {
        return new NamespaceEditor.Request(
                new Administrator("ana", List.of()), document, NamespaceEditor.Mode.APPLY, _ -> true, _ -> true, null);
    }

    /** Returns the document of a namespace with an external CA and no settings. */
    public static NamespaceDocument documentOf(NamespaceConfig namespace) {
        return new NamespaceDocument(
                namespace.name(), NamespaceKind.EXTERNAL, NamespaceSettings.NONE, Set.of(), namespace.trustOnDisk());
    }

    public void importFiles(NamespaceConfig namespace) {
        try {
            editor.importSection(namespace.trustOnDisk(), NamespaceSettings.NONE, false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void configure(GatewayConfig changed) {
        updater.configure(changed);
    }

    /** Has etcd's limit on the size of a request, and notifies no listener. */
    public static final class Store implements RecordStore {
        final Table<Kind, String, String> rows = HashBasedTable.create();
        boolean isFull;

        /** Runs once, before the next write of a namespace's record. */
        Runnable race = () -> {};

        @Override
        public Map<String, String> all(Kind kind, Listener listener) {
            return Map.copyOf(rows.row(kind));
        }

        @Override
        public @Nullable String get(Kind kind, String key) {
            return rows.get(kind, key);
        }

        @Override
        public boolean commit(List<Change> changes) throws IOException {
            List<Change> writes = changes.stream().filter(Change::isWrite).toList();
            if (writes.stream().anyMatch(change -> change.kind() == Kind.NAMESPACE)) {
                Runnable once = race;
                race = () -> {};
                once.run();
            }
            if (!changes.stream()
                    .allMatch(change -> Objects.equals(change.expected(), get(change.kind(), change.key())))) {
                return false;
            }
            if (isFull
                    || writes.stream()
                                    .mapToInt(change ->
                                            String.valueOf(change.replacement()).length())
                                    .sum()
                            > 1_500_000) {
                throw new IOException("no space");
            }
            writes.forEach(change -> rows.row(change.kind()).compute(change.key(), (_, _) -> change.replacement()));
            return true;
        }
    }
}
