package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RequestOp;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.store.etcd.SeenKeys.Version;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that etcd lacks changes that this gateway has seen (D3). Checking that etcd's revision has not decreased is
 * not enough, because {@code etcdutl snapshot restore --bump-revision} restores old data under a higher revision. The
 * watch reveals nothing either: etcd 3.4.23 accepts a start revision that it has not reached, and stays silent until
 * then. This class therefore remembers the versions of the following keys, and compares them with etcd at startup and
 * whenever the watch reconnects:
 *
 * <ul>
 * <li>The key of each namespace's latest commit. After a restore, new commits may bring the namespace back to the
 *     remembered revision. The rollback is still detected, because those commits are on a different history branch. The
 *     key of a deleted namespace may be missing, if the {@linkplain EtcdKeys#forgotten key for that purpose} covers it.
 * <li>The {@linkplain EtcdKeys#recordWrite key that each gateway rewrites} whenever it changes a record, such as an
 *     account. Comparing the records themselves would not work, because a record that etcd has lost looks like one that
 *     an administrator has deleted.
 * <li>The keys that name the owner of each slot (a group of namespaces). A gateway claims a slot with a
 *     compare-and-swap on that key. If etcd had lost the revision that the gateway expects, the gateway could never
 *     claim the slot.
 * </ul>
 *
 * <p>Once this class has detected a rollback, it reports that rollback until the process exits. It also writes a marker
 * to etcd, which stops the other gateways. Without the marker, a gateway with a new data directory would accept the
 * restored etcd, and could issue a second bootstrap grant. Thread-safe.
 *
 * <p>A registry with another ID is not a rollback, because a restored backup has a new ID too. If a gateway is started
 * by mistake with the {@code etcd-prefix} from before a restore, it therefore only logs a warning, and serves the
 * outdated state under that prefix.
 */
public final class RollbackDetector {
    private static final Logger log = LoggerFactory.getLogger(RollbackDetector.class);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final SeenRevision files;
    private final Map<String, Version> seen = new ConcurrentHashMap<>();
    private final Set<String> replacedIds = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isSaveUrgent = new AtomicBoolean();
    private volatile String registry = "";
    private volatile @Nullable String evidence;

    RollbackDetector(Etcd etcd, EtcdKeys keys, SeenRevision files) {
        this.etcd = etcd;
        this.keys = keys;
        this.files = files;
    }

    String gateway() {
        return files.gateway();
    }

    /**
     * Checks at startup whether etcd was rolled back while this gateway was not running. Compares the registry in etcd
     * with the state that the gateway saved in its data directory during its previous run.
     */
    void start(String registryId) throws IOException {
        SeenKeys saved = files.keys();
        registry = registryId;
        replacedIds.addAll(saved.replaced());
        if (saved.registry().equals(registryId)) {
            seen.putAll(saved.keys());
        } else if (replacedIds.contains(registryId)) {
            // This gateway has seen adopt-restore replace this registry ID with a new one, and now etcd has the old ID
            // again. Refuse to start, but do not write the marker that stops all gateways. The operator may have
            // rehearsed the restore on a copy of etcd. In that case, this etcd is the intact original, and other
            // gateways still use it.
            throw new RolledBackException(
                    "the registry has the id " + registryId + " again, which an adoption had replaced;"
                            + " if that was only a drill on another etcd, delete " + SeenRevision.KEYS_FILE
                            + " in the data directory");
        } else if (!saved.registry().isEmpty() && isAdopted()) {
            replacedIds.add(saved.registry());
        } else if (!saved.registry().isEmpty()) {
            log.warn(
                    "this gateway used the registry {} before, and now uses {}; unless you have just restored a backup,"
                            + " check etcd-prefix and etcd-endpoints, because revocations may have been undone",
                    saved.registry(),
                    registryId);
            replacedIds.clear();
        }
        check();
        isSaveUrgent.set(true);
    }

    private boolean isAdopted() throws EtcdException {
        return etcd.get(keys.meta()).getVersion() > 1;
    }

    /**
     * Checks that etcd still has each key in the version that this gateway has seen, or in a later one. Then remembers
     * the current versions for the next check.
     *
     * @throws RolledBackException if etcd was rolled back
     */
    void check() throws IOException {
        requireNoneDetected();
        Map<ByteString, KeyValue> stored = new HashMap<>();
        Optional<String> loss = findLoss(stored);
        if (loss.isPresent()) {
            throw detected(loss.get());
        }
        for (KeyValue value : stored.values()) {
            remember(value);
        }
    }

    /** Reads the watched keys into {@code stored}, and returns the evidence of a rollback if there is any. */
    private Optional<String> findLoss(Map<ByteString, KeyValue> stored) throws IOException {
        // Copy the remembered versions before reading etcd. In the opposite order, a commit that completes in between
        // would be remembered but missing from the read, and would look like a rollback.
        Map<String, Version> expected = Map.copyOf(seen);
        long expectedRevision = files.revision(registry);
        long revision = Snapshot.forEach(etcd, keys.watched(), 0, value -> stored.put(value.getKey(), value));

        if (!valueOf(stored.get(keys.meta())).equals(registry)) {
            return Optional.of("the registry id has changed");
        }
        if (valueOf(stored.get(keys.rollbackMarker())).equals(registry)) {
            return Optional.of("a gateway has detected the rollback and marked the registry");
        }
        if (revision < expectedRevision) {
            return Optional.of(
                    "etcd holds an older copy of the registry than this gateway has seen: etcd is at revision "
                            + revision + ", but this gateway has seen revision " + expectedRevision);
        }
        // A rollback may have affected several keys, but only the most informative loss is reported. That is a commit,
        // which names its namespace, or else a change to a record, or else a change of a slot's owner.
        Optional<String> recordLoss = Optional.empty();
        Optional<String> slotLoss = Optional.empty();
        long forgottenUpTo = EtcdKeys.forgottenUpTo(stored.getOrDefault(keys.forgotten(), KeyValue.getDefaultInstance())
                .getValue());
        for (Map.Entry<String, Version> entry : expected.entrySet()) {
            ByteString key = keys.key(entry.getKey());
            KeyValue value = stored.get(key);
            if (value == null
                    && key.startsWith(keys.commits())
                    && entry.getValue().modRevision() <= forgottenUpTo) {
                seen.remove(entry.getKey(), entry.getValue());
            } else if (!key.startsWith(keys.slots())) {
                if (value == null || !includes(value, entry.getValue())) {
                    Optional<String> loss = Optional.of(describeLoss(key, entry.getValue()));
                    if (keys.commitNamespace(key).isPresent()) {
                        return loss;
                    }
                    recordLoss = loss;
                }
            } else if (value != null && !includes(value, entry.getValue())) {
                // A slot's key counts as lost only if it exists in an older version. A missing key proves nothing,
                // because the key expires with its owner's lease.
                slotLoss = Optional.of("etcd has lost a change of a slot's owner");
            }
        }
        return recordLoss.isPresent() ? recordLoss : slotLoss;
    }

    private static String valueOf(@Nullable KeyValue value) {
        return value == null ? "" : value.getValue().toStringUtf8();
    }

    /**
     * Returns whether the stored value is the expected version or a later one. An unreadable commit passes this check,
     * because damage is not evidence of a rollback.
     */
    private boolean includes(KeyValue stored, Version expected) throws IOException {
        NamespaceName namespace = keys.commitNamespace(stored.getKey()).orElse(null);
        return stored.getModRevision() >= expected.modRevision()
                && (namespace == null
                        || Commit.readIfIntact(namespace, stored.getValue())
                                .map(expected::isAncestorOf)
                                .orElse(true));
    }

    private String describeLoss(ByteString key, Version expected) {
        return "etcd has lost "
                + keys.commitNamespace(key)
                        .map(namespace -> "revision " + expected.revision() + " of namespace " + namespace)
                        .orElse("a change to a record, such as a CA, a revocation or an account");
    }

    private void remember(KeyValue value) throws IOException {
        ByteString key = value.getKey();
        NamespaceName namespace = keys.commitNamespace(key).orElse(null);
        if (namespace != null) {
            Commit.readIfIntact(namespace, value.getValue())
                    .ifPresent(commit -> remember(
                            key, new Version(value.getModRevision(), commit.revision(), commit.branch()), false));
        } else if (key.startsWith(keys.slots()) || key.startsWith(keys.recordWrite(""))) {
            remember(key, new Version(value.getModRevision(), 0, 0), !key.startsWith(keys.slots()));
        }
    }

    private void remember(ByteString key, Version version, boolean isUrgent) {
        seen.merge(keys.name(key), version, Version::orLater);
        if (isUrgent) {
            isSaveUrgent.set(true);
        }
    }

    /**
     * Updates the remembered versions after a watch event that is not a new commit. If the event writes one of the keys
     * that this class tracks, the new version is remembered. If the event deletes a key, the key is forgotten, so that
     * later checks do not mistake its absence for a rollback. This also applies if an operator deletes the key of a
     * namespace's latest commit.
     *
     * <p>The key that names a slot's owner is treated differently: its deletion is remembered as a new version. If a
     * restore brings the deleted key back, the next check then detects the rollback.
     */
    void changed(Event event) throws IOException {
        if (event.getType() == Event.EventType.PUT || event.getKv().getKey().startsWith(keys.slots())) {
            remember(event.getKv());
        } else {
            // This gateway may have written the key again before the watch has delivered the deletion.
            seen.computeIfPresent(
                    keys.name(event.getKv().getKey()),
                    (_, last) -> last.modRevision() > event.getKv().getModRevision() ? last : null);
        }
    }

    /**
     * Receives a commit from the watch, and checks that it continues the history that this gateway has seen. A proxy in
     * front of etcd can hide a reconnection, so the watch may continue across a restore without triggering
     * {@link #check}.
     */
    void received(NamespaceName namespace, long modRevision, Commit commit, List<LogEntry> entries)
            throws RolledBackException {
        ByteString key = keys.commit(namespace);
        Version last = seen.get(keys.name(key));
        if (last != null && last.modRevision() < modRevision && !last.isAncestorOf(commit)) {
            throw detected(describeLoss(key, last));
        }
        committed(namespace, new Version(modRevision, commit.revision(), commit.branch()), entries);
    }

    void committed(NamespaceName namespace, Version version, List<LogEntry> entries) {
        remember(keys.commit(namespace), version, entries.stream().anyMatch(RollbackDetector::isElection));
    }

    private static boolean isElection(LogEntry entry) {
        return entry.change().nodeId().isEmpty();
    }

    /**
     * Records that etcd was rolled back, and tries to write the etcd key that stops the other gateways. Returns an
     * exception for the caller to throw.
     */
    RolledBackException detected(String reason) {
        evidence = reason;
        markRegistry();
        return new RolledBackException(reason);
    }

    /**
     * Returns a condition that fails if etcd has lost this gateway's latest change to a record. Each such change
     * rewrites the key that reveals the loss, so one that reached a restored etcd before {@link #check} would hide it.
     */
    Compare hasLatestRecordWrite() {
        ByteString key = keys.recordWrite(gateway());
        Version latest = seen.get(keys.name(key));
        return Requests.hasModRevision(key, latest == null ? -1 : latest.modRevision() - 1).toBuilder()
                .setResult(Compare.CompareResult.GREATER)
                .build();
    }

    void requireNoneDetected() throws RolledBackException {
        String reason = evidence;
        if (reason != null) {
            throw new RolledBackException(reason);
        }
    }

    /**
     * Writes the etcd key that marks the registry as rolled back, if this gateway has detected a rollback and a second
     * comparison with etcd confirms it. Call this method periodically, so that a failed write is retried.
     *
     * <p>The second comparison is needed because the marker stops all gateways. The first detection may have been
     * caused by a stale read, or etcd's data may have been repaired since.
     */
    public void markRegistry() {
        try {
            if (evidence != null && findLoss(new HashMap<>()).isPresent()) {
                writeMarker();
            }
        } catch (IOException e) {
            log.warn("cannot mark the registry as rolled back, so other gateways may use it: {}", e.getMessage());
        }
    }

    /**
     * Writes the etcd key that marks the registry as rolled back. The key stops all other gateways, including those
     * that could not detect the rollback because their data directory is new. Its value is the registry's ID, so it has
     * no effect after {@code adopt-restore} has assigned a new ID.
     */
    private void writeMarker() throws EtcdException {
        ByteString id = ByteString.copyFromUtf8(registry);
        KeyValue meta = etcd.get(keys.meta());
        boolean isMarked = etcd.get(keys.rollbackMarker()).getValue().equals(id);
        if (!isMarked && meta.getValue().equals(id)) {
            RequestOp mark = Requests.put(keys.rollbackMarker(), id, 0);
            // Also write the registry ID again, with the same value. A running gateway of any version stops when it
            // sees a write to that key.
            etcd.writeIf(keys.meta(), meta.getModRevision(), mark, Requests.put(keys.meta(), id, 0));
        }
    }

    /**
     * Returns whether a bootstrap grant, an epoch, a leader's term or a stored record has changed since the last call
     * to {@link #save}. If so, the caller should save soon. After a restart, this gateway can detect the loss of a
     * change only if it has saved that change, and an undetected loss of one of these would be unsafe. Other changes
     * are less urgent: a node whose registration is lost just registers again.
     */
    public boolean isSaveUrgent() {
        return isSaveUrgent.get();
    }

    /** Saves the remembered state in the data directory, together with the latest applied etcd revision. */
    public synchronized void save(long etcdRevision) throws IOException {
        isSaveUrgent.set(false);
        files.update(new SeenKeys(
                registry, keys.prefix(), replacedIds.stream().sorted().toList(), Map.copyOf(seen)));
        files.update(registry, etcdRevision);
    }
}
