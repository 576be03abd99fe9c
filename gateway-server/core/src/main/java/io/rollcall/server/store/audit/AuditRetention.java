package io.rollcall.server.store.audit;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditShares.Excess;
import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the oldest audit records when they expire, or when the log exceeds its size limit. The log consists of
 * several hash chains, such as one per namespace. When the log is too large, {@link AuditShares} determines from which
 * chains records are deleted.
 *
 * <p>Records are deleted in small transactions, so the registry's writer never waits long. Each transaction appends a
 * {@code records-deleted} record to the same chain. The verifier reports missing records as damage unless a record of
 * this kind accounts for them.
 *
 * <p>Used by the thread that writes the {@link Checkpoints}.
 */
final class AuditRetention {
    private static final int BATCH_SIZE = 256;

    /**
     * The longest interval between two deletions of expired records. They are not deleted continuously, because each
     * deletion appends a record of its own to the log.
     */
    private static final Duration MAX_EXPIRY_PERIOD = Duration.ofHours(1);

    private static final Duration MEASUREMENT_PERIOD = Duration.ofSeconds(10);

    /**
     * The upper bound on the disk space that the log uses per byte of record text. The ratio is bounded because SQLite
     * merges pages that are less than a third full.
     */
    private static final double MAX_OVERHEAD = 4;

    /**
     * When the audit log is full, its oldest records are deleted until 5% of its capacity is free, or this many bytes
     * if that is less.
     */
    private static final long MAX_HEADROOM_BYTES = 1 << 20;

    /**
     * When the log has reached this fraction of its size limit, an alarm is raised for each hash chain that uses more
     * than its share of the limit.
     */
    private static final double ALARM_THRESHOLD = 0.9;

    private final AuditSettings settings;
    private final Tenants tenants;
    private final AuditShares shares;
    private final AuditTrail trail;
    private final AuditReader reader;
    private final Checkpoints checkpoints;
    private final Alarms alarms;
    private final Clock clock;
    private Instant expiredAt = Instant.EPOCH;
    private Instant measuredAt = Instant.EPOCH;
    private double overhead = 1;

    /**
     * The ID of the log's newest record when a check last found the log far below its size limit, or -1. While the
     * newest record still has this ID, the log has not grown, and the check can be skipped.
     */
    private long settledId = -1;

    private volatile boolean isStopped;

    AuditRetention(
            AuditSettings settings,
            Tenants tenants,
            AuditTrail trail,
            AuditReader reader,
            Checkpoints checkpoints,
            Alarms alarms,
            Clock clock) {
        this.settings = settings;
        this.tenants = tenants;
        this.shares = new AuditShares(tenants);
        this.trail = trail;
        this.reader = reader;
        this.checkpoints = checkpoints;
        this.alarms = alarms;
        this.clock = clock;
    }

    /** Makes a running {@link #enforce} call return after its current transaction. Thread-safe. */
    void stop() {
        isStopped = true;
    }

    void enforce() throws IOException {
        Duration expiryPeriod =
                Comparators.min(MAX_EXPIRY_PERIOD, settings.retention().dividedBy(10));
        if (hasElapsed(expiryPeriod, expiredAt)) {
            deleteExpired();
            expiredAt = clock.instant();
        }
        long lastId = reader.lastId();
        if (lastId == settledId) {
            return;
        }
        Collection<Chain> chains = reader.chains().values();
        long budget = budget(Chain.totalBytes(chains));
        updateAlarms(Chain.totalBytes(chains) > budget * ALARM_THRESHOLD ? shares.exceeded(chains, budget) : List.of());
        settledId = Chain.totalBytes(chains) * MAX_OVERHEAD > settings.maxBytes() ? -1 : lastId;
        if (Chain.totalBytes(chains) > budget) {
            shrinkTo(budget - Math.min(budget / 20, MAX_HEADROOM_BYTES));
        }
    }

    private boolean hasElapsed(Duration period, Instant since) {
        return Duration.between(since, clock.instant()).abs().compareTo(period) >= 0;
    }

    private void deleteExpired() throws IOException {
        Instant limit = clock.instant().minus(settings.retention());
        for (Chain chain : reader.chains().values()) {
            deleteOldest(chain, "age", limit, Long.MAX_VALUE);
        }
    }

    /**
     * Returns how many bytes of record text fit within the log's size limit. The result is lower than the limit,
     * because indexes and partly filled pages also take disk space.
     */
    private long budget(long totalBytes) throws IOException {
        if (totalBytes * MAX_OVERHEAD > settings.maxBytes() && hasElapsed(MEASUREMENT_PERIOD, measuredAt)) {
            overhead = Math.clamp((double) reader.diskBytes() / totalBytes, 1, MAX_OVERHEAD);
            measuredAt = clock.instant();
        }
        return (long) (settings.maxBytes() / overhead);
    }

    /**
     * Deletes the oldest audit records until the total length of the remaining ones is at most {@code target}. Each
     * deletion appends a {@code records-deleted} record, which takes space too, so one scan of the log may not be
     * enough.
     */
    private void shrinkTo(long target) throws IOException {
        for (boolean hasDeleted = true; hasDeleted; ) {
            hasDeleted = false;
            Collection<Chain> chains = reader.chains().values();
            long excess = Chain.totalBytes(chains) - target;
            for (Excess over : excess > 0 ? shares.exceeded(chains, target) : List.<Excess>of()) {
                long freed = deleteOldest(over.chain(), "size", null, Math.min(excess, over.bytes()));
                excess -= freed;
                hasDeleted |= freed > 0;
            }
        }
    }

    /**
     * Deletes a hash chain's oldest records in batches, until {@code wantedBytes} have been freed or nothing more may
     * be deleted. Returns the number of freed bytes.
     */
    private long deleteOldest(Chain chain, String reason, @Nullable Instant before, long wantedBytes)
            throws IOException {
        long freed = 0;
        // The hash chain of an unused namespace remains after all of its events have expired. There can be many of
        // these empty chains, so skip them without querying the database.
        Optional<Chain> remaining = chain.isEmptied() ? Optional.empty() : Optional.of(chain);
        while (remaining.isPresent() && freed < wantedBytes) {
            remaining = deleteBatch(remaining.get(), reason, before, wantedBytes - freed);
            if (remaining.isPresent()) {
                freed = Math.max(0, chain.bytes() - remaining.get().bytes());
            }
        }
        return freed;
    }

    /**
     * Deletes one batch of a hash chain's oldest records. If any of them is missing or was modified, this method
     * reports the damage first, because {@code audit verify} could no longer find it after the deletion.
     *
     * @param before only records older than this time are deleted. If null, records of any age are deleted
     * @param wantedBytes the number of bytes to free. The batch ends once its records reach this total length
     * @return the state of the chain after the deletion, or empty if nothing was deleted
     */
    private Optional<Chain> deleteBatch(Chain chain, String reason, @Nullable Instant before, long wantedBytes)
            throws IOException {
        ThreadHeartbeat.reportProgress();
        List<AuditReader.Row> batch = new ArrayList<>();
        long freedBytes = 0;
        // A checkpoint removes the chain of a deleted namespace once it has only one records-deleted record left.
        // Merge the records of that kind in such a chain, whatever their age.
        boolean mergesDeletions = tenants.isDeleted(chain.name());
        for (AuditReader.Row row : isStopped ? List.<AuditReader.Row>of() : reader.oldest(chain.name(), BATCH_SIZE)) {
            AuditRecord record = AuditRecord.parse(row.text()).orElse(null);
            boolean isLatestCheckpoint = chain.name().equals(Chain.CHECKPOINTS)
                    && row.seq() >= checkpoints.head().seq();
            boolean isDeletion = record != null && record.hasKind(Kind.RECORDS_DELETED);
            boolean isTooYoung =
                    before != null && record != null && !record.isBefore(before) && !(isDeletion && mergesDeletions);
            if (freedBytes >= wantedBytes || isLatestCheckpoint || isTooYoung) {
                break;
            }
            batch.add(row);
            // Every deletion appends a records-deleted record to the chain. Do not count an old record of that kind as
            // freed space, because a new one is about to take its place.
            freedBytes += isDeletion ? 0 : row.text().length();
        }
        if (freedBytes == 0 && batch.size() < (mergesDeletions ? 2 : BATCH_SIZE)) {
            return Optional.empty();
        }
        ChainHead last = headOf(batch.getLast());
        long bytes = batch.stream().mapToLong(row -> row.text().length()).sum();
        if (!isIntact(chain, batch)) {
            checkpoints.reportDamage(
                    chain.name(),
                    "some of the records " + (chain.deletedSeq() + 1) + " to " + last.seq() + " of chain "
                            + chain.name() + " were missing or modified when retention deleted them");
            // If someone deleted records by hand, the chain's stored size still includes them. Subtract them now, or
            // they would count toward the chain's share permanently.
            bytes += reader.overstatedBytes(chain.name());
        }
        AuditEvent deletion = AuditEvent.of(clock.instant(), Kind.RECORDS_DELETED)
                .inChain(chain.name())
                .with("first_seq", batch.getFirst().seq())
                .with("last_seq", last.seq())
                .with("last_hash", last.hash())
                .with("limit", reason);
        trail.delete(deletion, last.seq(), bytes);
        return Optional.of(chain.afterDeleting(last.seq(), bytes));
    }

    /**
     * Returns whether the records in {@code batch} have valid hashes, and follow the hash chain's last deleted record
     * without a gap.
     */
    private static boolean isIntact(Chain chain, List<AuditReader.Row> batch) {
        long seq = chain.deletedSeq();
        String previousHash = null;
        for (AuditReader.Row row : batch) {
            AuditRecord record = AuditRecord.parse(row.text())
                    .filter(AuditRecord::isHashValid)
                    .orElse(null);
            if (record == null
                    || record.seq() != seq + 1
                    || (previousHash != null && !record.prev().equals(previousHash))) {
                return false;
            }
            seq = row.seq();
            previousHash = record.hash();
        }
        return true;
    }

    private static ChainHead headOf(AuditReader.Row row) {
        return new ChainHead(
                row.seq(), AuditRecord.parse(row.text()).map(AuditRecord::hash).orElse(ChainHead.NONE.hash()));
    }

    /**
     * Raises an alarm for each hash chain that uses more than its share of the log's size limit, and clears the alarms
     * of all other chains. The alarm does not state the size of a share, because a tenant could compute the number of
     * namespaces from it (I1).
     */
    private void updateAlarms(List<Excess> overShare) {
        Set<Subject> current = new HashSet<>();
        for (Excess excess : overShare) {
            String chain = excess.chain().name();
            Subject subject = NamespaceName.parse(chain)
                    .map(namespace -> Subject.of(AlarmType.AUDIT_SHARE, namespace))
                    .orElse(Subject.of(AlarmType.AUDIT_SHARE));
            if (!excess.isDeleted() && current.add(subject)) {
                alarms.raise(
                        subject,
                        "the audit records of " + chain + " exceed their share of audit-max-size",
                        "the oldest of these records are deleted earlier than audit-retention specifies;"
                                + " other records are not affected",
                        "raise audit-max-size, or select all kinds on the Events page and look for the caller that"
                                + " generates the most events; to keep the old records, save them with 'rollcall-gateway audit export "
                                + ShellWords.quote(checkpoints.dataDir()) + "'");
            }
        }
        alarms.retain(AlarmType.AUDIT_SHARE, current::contains);
    }
}
