package io.rollcall.server.store.audit;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.audit.AuditTables.Position;
import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log's checkpoints, and publishes the number and hash of the latest one. A checkpoint is a record
 * that lists the hash of the last record of every hash chain. An operator who keeps a checkpoint's hash can therefore
 * prove later that no chain was truncated, rewritten or removed.
 *
 * <p>Before each checkpoint, a quick check looks for damage at the ends of the chains. Only {@link ChainVerifier} reads
 * the whole log. Used by one thread at a time, except for {@link #head}.
 */
final class Checkpoints {
    private static final Logger log = LoggerFactory.getLogger(Checkpoints.class);

    private final Path dataDir;
    private final String database;
    private final AuditTrail trail;
    private final AuditReader reader;
    private final Tenants tenants;
    private final Alarms alarms;
    private final Clock clock;
    private volatile ChainHead head = ChainHead.NONE;
    private long lastId = -1;

    /** @param database the name of the log's database in the data directory */
    Checkpoints(
            Path dataDir,
            String database,
            AuditTrail trail,
            AuditReader reader,
            Tenants tenants,
            Alarms alarms,
            Clock clock) {
        this.tenants = tenants;
        this.dataDir = dataDir;
        this.database = database;
        this.trail = trail;
        this.reader = reader;
        this.alarms = alarms;
        this.clock = clock;
    }

    Path dataDir() {
        return dataDir.toAbsolutePath();
    }

    ChainHead head() {
        return head;
    }

    /** Checks the log that an earlier process left, records the startup, and writes the first checkpoint. */
    void start(AuditEvent started) throws IOException {
        HeadFile saved = HeadFile.read(dataDir).orElse(new HeadFile(database, ChainHead.NONE));
        if (saved.database().equals(database)) {
            head = saved.head();
        } else {
            log.warn(
                    "the store has changed, so the audit log continues in {}; its earlier records remain in {}",
                    database,
                    saved.database());
            started.with("previous_database", saved.database())
                    .with("previous_head", saved.head().toString());
        }
        Map<String, String> problems = checkHeads();
        if (problems.isEmpty()) {
            checkLastRecords().ifPresent(problem -> problems.put(Chain.GATEWAY, problem));
        }
        problems.forEach(this::reportDamage);
        trail.record(started);
        write();
    }

    /** Writes a checkpoint, unless nothing was recorded since the last one. */
    void writeIfChanged() throws IOException {
        if (reader.lastId() != lastId) {
            checkHeads().forEach(this::reportDamage);
            write();
        }
    }

    private void write() throws IOException {
        Position checkpoint = trail.checkpoint(tenants::isDeleted);
        lastId = checkpoint.id();
        head = checkpoint.head();
        // Log the checkpoint's hash, so that an operator can verify the audit log against it later. Skip the first
        // checkpoint of a new audit log, which covers only this startup.
        if (head.seq() > 1) {
            log.info(
                    "audit log: head {} (pass it to 'rollcall-gateway audit verify --head' to detect truncation)",
                    head);
        }
        new HeadFile(database, head).write(dataDir);
    }

    /**
     * Checks that the log still contains the latest checkpoint, the records that this checkpoint lists, and the last
     * record of each chain. Returns one problem for each damaged chain.
     */
    private Map<String, String> checkHeads() throws IOException {
        Map<String, Chain> chains = reader.chains();
        // Use a set to avoid checking a record twice. If a hash chain has not grown since the checkpoint, its last
        // record is also the one that the checkpoint lists.
        Set<Map.Entry<String, ChainHead>> expected = new LinkedHashSet<>(List.of(Map.entry(Chain.CHECKPOINTS, head)));
        // Use the newest checkpoint, and not the one that "head" names. If the gateway crashed before it could save the
        // new head, the newest checkpoint may have removed chains that the earlier one lists.
        Optional<AuditRecord> checkpoint = reader.newestCheckpoint();
        if (checkpoint.isPresent()) {
            expected.addAll(checkpoint.get().checkpointHeads().entrySet());
        }
        chains.forEach((name, chain) -> expected.add(Map.entry(name, chain.head())));

        Map<String, String> problems = new TreeMap<>();
        for (Map.Entry<String, ChainHead> entry : expected) {
            ThreadHeartbeat.reportProgress();
            String name = entry.getKey();
            long seq = entry.getValue().seq();
            if (seq > chains.getOrDefault(name, Chain.empty(name)).deletedSeq()
                    && reader.find(name, entry.getValue()).isEmpty()) {
                problems.put(name, "record " + seq + " of chain " + name + " is missing or was modified");
            }
        }
        if (chains.isEmpty() && !problems.isEmpty()) {
            problems.put(
                    Chain.CHECKPOINTS,
                    database + " has no records, although the log had reached the head " + head
                            + "; the database was emptied, deleted or restored from a backup");
        }
        return problems;
    }

    /**
     * Verifies the newest records of the audit log, and returns the first fault that it finds. If one of them is a
     * {@code chain-broken} record, only the records after it are verified, because the earlier damage has already been
     * reported.
     */
    private Optional<String> checkLastRecords() throws IOException {
        Deque<String> texts = new ArrayDeque<>();
        for (AuditReader.Row row : reader.newest()) {
            if (AuditRecord.parse(row.text())
                    .filter(record -> record.hasKind(Kind.CHAIN_BROKEN))
                    .isPresent()) {
                break;
            }
            texts.addFirst(row.text());
        }
        ChainVerifier verifier = ChainVerifier.ofTail();
        texts.forEach(verifier::accept);
        return verifier.fault();
    }

    /**
     * Appends a {@code chain-broken} record to a damaged hash chain, and raises an alarm. The alarm stays active until
     * the gateway restarts, because missing records cannot be recovered.
     */
    void reportDamage(String chain, String problem) {
        trail.enqueueGuaranteed(List.of(
                AuditEvent.of(clock.instant(), Kind.CHAIN_BROKEN).inChain(chain).with("message", problem)));
        alarms.raise(
                Subject.of(AlarmType.AUDIT_BROKEN),
                "the audit log was modified or corrupted: " + problem,
                "missing records cannot be recovered; audit logging continues, and the damage is recorded in the log",
                "run 'rollcall-gateway audit verify " + ShellWords.quote(dataDir())
                        + "' to find the first invalid record, and find out what modified the log; then"
                        + " restart the gateway to clear this alarm");
    }
}
