package io.rollcall.server.tenant.deletion;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.audit.AuditReader;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.deletion.NamespaceDeletion.Completion;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.namespace.record.RevisionFloor;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Forgets the name of a deleted namespace once its audit records have expired, and no credential that it issued can
 * still be valid. Each step follows from the stored state alone, so the work continues after a crash or a failover:
 *
 * <ol>
 *   <li>The name's owner raises the {@link RevisionFloor} above the name's last revision.
 *   <li>It removes the deletion record.
 *   <li>It removes the name's empty state from the registry, as it does for any name that has neither a namespace nor a
 *       deletion record.
 * </ol>
 *
 * <p>A name is thus remembered for {@code audit-retention}, and for at least seven days, which is the longest lifetime
 * of a credential. It can be reused in the meantime.
 *
 * <p>Each gateway's audit log removes the name's hash chain on its own, according to its own retention.
 *
 * <p>Isolation (I1) does not depend on the waiting time, so a wrong clock or a gateway that has missed all of these
 * steps does no harm. The registry tells a new namespace from an earlier one by its {@linkplain Registry#startAt first
 * revision}, and the audit log {@linkplain AuditReader#lastNumberOfEarlier by its ID}.
 *
 * <p>Used by the thread of the {@link DeletionService}.
 */
final class DeletedNameCollector {
    /** Limits the work of one sweep, because pending deletions and the checks for idle namespaces wait for it. */
    private static final int MAX_NAMES_PER_SWEEP = 50;

    private static final long WRITE_TIMEOUT_SECONDS = 10;

    private final Deletions deletions;
    private final Namespaces namespaces;
    private final RecordStore store;
    private final Registry registry;
    private final AuditReader audit;
    private final Tenants tenants;
    private final Clock clock;
    private final Duration retention;

    DeletedNameCollector(
            BasePart base,
            Deletions deletions,
            Namespaces namespaces,
            RecordStore store,
            Registry registry,
            AuditReader audit) {
        this.deletions = deletions;
        this.namespaces = namespaces;
        this.store = store;
        this.registry = registry;
        this.audit = audit;
        this.tenants = base.tenants();
        this.clock = base.clock();
        this.retention =
                Comparators.max(base.config().get(Setting.AUDIT_RETENTION), NamespaceKey.MAX_CREDENTIAL_LIFETIME);
    }

    /** Returns whether more names are due than one sweep may forget. */
    boolean sweep() throws IOException, ExecutionException, TimeoutException, InterruptedException {
        boolean hasMore = false;
        if (registry.freshness().age().isZero()) {
            hasMore = removeExpiredRecords();
            hasMore |= forgetRevisions();
        }
        if (!hasMore) {
            updateTenants();
        }
        return hasMore;
    }

    private boolean removeExpiredRecords() throws IOException {
        Instant limit = clock.instant().minus(retention);
        Set<NamespaceName> pending = deletions.pending();
        List<NamespaceDeletion> expired = new ArrayList<>();
        long lastRevision = 0;
        for (NamespaceDeletion deletion : deletions.all()) {
            NamespaceName name = new NamespaceName(deletion.namespace());
            Completion completion = deletion.completion();
            if (completion != null
                    && completion.at().isBefore(limit)
                    && registry.owns(name)
                    && !pending.contains(name)) {
                expired.add(deletion);
                lastRevision = Math.max(lastRevision, completion.revision());
            }
        }
        if (!expired.isEmpty()) {
            RevisionFloor.raiseAbove(store, lastRevision);
        }
        for (NamespaceDeletion deletion : Iterables.limit(expired, MAX_NAMES_PER_SWEEP)) {
            deletions.remove(deletion);
        }
        return expired.size() > MAX_NAMES_PER_SWEEP;
    }

    private boolean forgetRevisions() throws IOException, ExecutionException, TimeoutException, InterruptedException {
        List<NamespaceName> names = registry.names().stream()
                .filter(name -> deletions.find(name).isEmpty()
                        && namespaces.find(name.value()).isEmpty())
                .toList();
        // Read the floor before checking that a name has no namespace. A namespace that is created after that check
        // then begins at this floor or above, so it does not need the name's stored revision.
        long floor = names.isEmpty() ? 0 : RevisionFloor.read(store).revision();
        int forgotten = 0;
        for (NamespaceName name : names) {
            if (registry.canForget(name, floor)
                    && namespaces.findLatest(name.value()).isEmpty()) {
                registry.forget(name, floor).get(WRITE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (++forgotten == MAX_NAMES_PER_SWEEP) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Keeps a name marked as deleted for as long as it has a deletion record or an audit hash chain. The chain can
     * outlast the record, for example if this gateway's retention is longer than the owner's.
     */
    private void updateTenants() throws IOException {
        Set<String> chains = audit.namespaceChains();
        for (String name : chains) {
            if (!tenants.isDeleted(name) && namespaces.find(name).isEmpty()) {
                namespaces.updateTenant(name, null);
            }
        }
        tenants.forgetDeleted(name -> !chains.contains(name)
                && deletions.find(new NamespaceName(name)).isEmpty());
    }
}
