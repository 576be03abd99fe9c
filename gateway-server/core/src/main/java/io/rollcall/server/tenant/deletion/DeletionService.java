package io.rollcall.server.tenant.deletion;

import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.state.CertificateBlocklist;
import io.rollcall.server.tenant.state.NamespaceRecord;
import io.rollcall.server.tenant.state.Namespaces;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates and connects the parts that delete namespaces and that report damaged namespaces. Thread-safe. */
public final class DeletionService implements Reloadable, AutoCloseable {
    private static final Duration DAMAGE_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Deletions deletions;
    private final NameUses nameUses;
    private final NamespaceDeleter deleter;
    private final DeletionWorker worker;
    private final Registry registry;
    private final Alarms alarms;
    private final List<NamespaceRecords> kinds;

    /**
     * Stops serving the namespaces that are being deleted or have a damaged record. All other records of namespaces
     * must already have been loaded, so that their damage is known.
     *
     * @throws IOException if the store is unreadable or corrupt
     */
    public DeletionService(
            BasePart base,
            DamagedRecords records,
            Registry registry,
            Cluster cluster,
            Enrollment enrollment,
            CertificateBlocklist blocklist)
            throws IOException {
        deletions = new Deletions(base, records, registry, cluster.audit());
        Namespaces namespaces = enrollment.state().namespaces().records();
        nameUses = new NameUses(
                base.config(),
                registry,
                () -> Stream.concat(
                        blocklist.namespaces(), namespaces.all().stream().map(NamespaceRecord::name)));
        deleter = new NamespaceDeleter(deletions, namespaces, nameUses, records, base.clock());
        worker = new DeletionWorker(deletions, registry, enrollment, cluster, base.clock());
        this.registry = registry;
        alarms = base.alarms();
        kinds = List.of(
                blocklist::removeAll, (namespace, conditions) -> records.discardAll(new NamespaceName(namespace)));

        records.problems().forEach(registry::markRecordsDamaged);
        enrollment.served().deferNewWhile(nameUses::mayHaveMissedADeletion);
    }

    /**
     * Starts to carry out deletions.
     *
     * @param roles the roles of accounts and API tokens
     */
    public void start(NamespaceRecords roles, SharedExecutors threads) {
        // The roles are removed first, so that the namespace's administrators cannot add another block.
        worker.start(Stream.concat(Stream.of(roles), kinds.stream()).toList());
        reportDamage();
        threads.repeat(this::reportDamage, DAMAGE_CHECK_INTERVAL);
    }

    public NamespaceDeleter deleter() {
        return deleter;
    }

    /** Returns the time until which the audit events under a name may belong to another tenant (I1), if any may. */
    public Optional<Instant> deletedUntil(NamespaceName name) {
        return deletions.deletedUntil(name);
    }

    @Override
    public void configure(GatewayConfig changed) {
        nameUses.configure(changed);
    }

    @Override
    public void close() {
        worker.close();
    }

    /** Keeps an alarm active for each namespace whose stored data is damaged. */
    private void reportDamage() {
        Map<NamespaceName, String> damaged = registry.damaged();
        damaged.forEach((name, problem) -> alarms.raise(
                Subject.of(AlarmType.NAMESPACE_DAMAGED, name),
                "the namespace's stored data is damaged (" + problem + ")",
                "the namespace is not served, and backups fail or include the damage; other namespaces are not affected",
                "check the disk, and restore a backup into a new, empty store with 'rollcall-gateway restore'."
                        + " To discard the data instead, stop the namespace's nodes and run"
                        + " 'rollcall namespace delete " + name + "'"));
        alarms.retain(
                AlarmType.NAMESPACE_DAMAGED,
                subject -> damaged.containsKey(subject.namespace().orElseThrow()));
    }
}
