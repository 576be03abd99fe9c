package io.rollcall.server.store.etcd;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.CommitInDoubtException;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.OwnershipLostException;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.records.WriteConflictException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores the registry in etcd, so that several gateways can share the registry. Namespaces are divided into groups
 * called slots, and one gateway at a time holds the claim on a slot (see {@link CommitFence}). Each commit is one etcd
 * transaction (txn). The transaction succeeds only if this gateway still owns the affected slots and no other commit
 * has changed the same namespaces. For example, for the namespace "alpha":
 *
 * <pre>
 *   if    the slot's key holds this gateway's claim, and the key w/ns/alpha holds the preceding commit
 *   then  put w/ns/alpha (revision, leader, bootstrap state, log entries) and r/alpha/… (the changed nodes)
 *   else  read the slot's key and w/ns/alpha, to determine whether an earlier attempt took effect
 * </pre>
 *
 * <p>Threading: as specified by {@link RegistryStore}. The methods that this class adds are thread-safe.
 */
public final class EtcdStore implements RegistryStore {
    /**
     * The maximum number of operations and bytes in a commit. These limits keep a commit within etcd's own limits of
     * 128 operations and 1.5 MiB per transaction. The byte limit leaves a wide margin for two reasons: a changed node
     * is stored twice (in its own key and in the log entry), and a node can be larger as JSON than in memory.
     */
    private static final Limits LIMITS = new Limits(120, 200 << 10);

    /**
     * How long the gateway keeps retrying a commit whose outcome is unknown. After this time, the commit fails with
     * {@link CommitInDoubtException}.
     */
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final String registryId;
    private final SecureRandom random;
    private final TimeSource timeSource;
    private final CommitFence slots;
    private final ReplicaFreshness freshness;
    private final RollbackDetector rollbacks;
    private final Replica replica;
    /**
     * Maps the number of each slot (a group of namespaces with one owner) to this gateway's most recent claim to own
     * that slot.
     */
    private final Map<Integer, Claim> claims = new ConcurrentHashMap<>();
    /** The placeholder for a slot that this gateway has never claimed. */
    private final Claim unclaimed;

    private Map<NamespaceName, String> damaged = Map.of();
    private @Nullable Snapshot loaded;
    private @Nullable PendingCommit pending;

    /**
     * This gateway's claim to own a slot.
     *
     * @param token the fencing token of the claim, or 0 if this gateway has never owned the slot
     * @param branch the id of a branch of the revision history, comparable to a PostgreSQL timeline. All changes that
     *     this gateway commits under this claim belong to that branch.
     */
    private record Claim(long token, long branch) {}

    /** A clock that can also sleep, so that tests can control time. */
    public interface TimeSource extends Ticker {
        void pause(Duration time) throws InterruptedException;

        /** Returns an instance that reads the given clock and sleeps in real time. */
        static TimeSource real(Ticker ticker) {
            return new TimeSource() {
                @Override
                public long read() {
                    return ticker.read();
                }

                @Override
                public void pause(Duration time) throws InterruptedException {
                    Thread.sleep(time);
                }
            };
        }
    }

    /**
     * Opens the registry, or creates it if there is none.
     *
     * @param seen the files that record what this gateway has seen in etcd
     * @param listeners receive the changes to etcd keys that gateways watch but that are not part of the registry, such
     *     as the keys that name the owners of slots
     * @throws IOException if etcd is unreachable or was rolled back, or the registry has another format
     */
    public EtcdStore(
            Etcd etcd,
            EtcdKeys keys,
            SeenRevision seen,
            CommitFence slots,
            List<KeyListener> listeners,
            SecureRandom random,
            TimeSource timeSource)
            throws IOException {
        this.etcd = etcd;
        this.keys = keys;
        this.registryId = RegistryPresence.findOrCreate(etcd, keys, seen, random);
        FormatKey.requireNewest(etcd, keys);
        this.rollbacks = new RollbackDetector(etcd, keys, seen);
        rollbacks.start(registryId);
        this.random = random;
        this.timeSource = timeSource;
        this.slots = slots;
        this.freshness = new ReplicaFreshness(etcd, keys, timeSource);
        this.replica = new Replica(etcd, keys, listeners, freshness, rollbacks, slots::abandon);
        this.unclaimed = new Claim(0, RegistryIds.newBranch(random));
    }

    @Override
    public String registryId() {
        return registryId;
    }

    @Override
    public int slot(NamespaceName namespace) {
        return slots.slotOf(namespace);
    }

    @Override
    public long branch(int slot) {
        return claim(slot).branch();
    }

    private Claim claim(int slot) {
        return claims.getOrDefault(slot, unclaimed);
    }

    @Override
    public ReplicaFreshness freshness() {
        return freshness;
    }

    @Override
    public Limits limits() {
        return LIMITS;
    }

    /**
     * Reads a namespace's latest revision directly from etcd, instead of from this gateway's copy of the registry. The
     * read is linearizable.
     */
    public long readRevision(NamespaceName namespace) throws IOException {
        RangeResponse found = etcd.range(Requests.get(keys.commit(namespace)));
        return found.getKvsCount() == 0
                ? 0
                : Commit.read(namespace, found.getKvs(0).getValue()).revision();
    }

    /** Returns the latest etcd revision that this gateway has applied. */
    public long appliedRevision() {
        return replica.appliedRevision();
    }

    public RollbackDetector rollbackDetector() {
        return rollbacks;
    }

    /**
     * Returns whether this gateway still applies the changes from etcd. The gateway permanently stops applying them if
     * etcd was rolled back, or if the registry has a storage format that this gateway version cannot read. From then
     * on, the gateway must not write to etcd either.
     */
    public boolean isReplicating() {
        return !isRolledBack() && !isOutdated();
    }

    /** Returns whether etcd was rolled back since this gateway started. If so, the gateway no longer writes. */
    public boolean isRolledBack() {
        return replica.isRolledBack();
    }

    /**
     * Returns whether the other gateways have switched to a storage format that this gateway version cannot read. If
     * so, this gateway no longer writes to etcd.
     */
    public boolean isOutdated() {
        return replica.isOutdated();
    }

    @Override
    public Map<NamespaceName, StoredNamespace> load() throws IOException {
        Snapshot snapshot = Snapshot.read(etcd, keys);
        loaded = snapshot;
        damaged = snapshot.damaged();
        return snapshot.namespaces();
    }

    @Override
    public Map<NamespaceName, String> damaged() {
        return damaged;
    }

    @Override
    public void follow(Follower follower) {
        slots.follow(new CommitFence.Listener() {
            @Override
            public void promoted(int slot, Ownership ownership) {
                claims.put(slot, new Claim(ownership.number(), RegistryIds.newBranch(random)));
                follower.promoted(slot, ownership);
            }

            @Override
            public CompletableFuture<Void> demoted(int slot) {
                return follower.demoted(slot);
            }
        });
        replica.start(Objects.requireNonNull(loaded, "load() must be called first"), follower);
        loaded = null;
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        // Refuse the batch if this gateway has lost one of the affected slots since the batch was built. This applies
        // even if the gateway has since regained the slot, because another gateway may have committed in between.
        if (!batch.stream().allMatch(this::isUnderCurrentClaim)) {
            throw new OwnershipLostException("another gateway owns the namespace now");
        }
        pending = prepare(batch);
        PendingCommit.Outcome outcome;
        try {
            outcome = settlePending();
        } catch (RuntimeException | Error e) {
            throw new CommitInDoubtException("a commit failed but may have reached etcd (" + e + ")", e);
        }
        if (!outcome.isCommitted()) {
            String message = "the commit had no effect: " + outcome.refusal();
            throw outcome.lost().isEmpty() ? new IOException(message) : new OwnershipLostException(message);
        }
    }

    private boolean isUnderCurrentClaim(NamespaceChanges changes) {
        int slot = slots.slotOf(changes.namespace());
        Claim held = claim(slot);
        return held.token() != 0
                && slots.token(slot) == held.token()
                && changes.after().branch() == held.branch();
    }

    @Override
    public void forget(NamespaceName namespace) throws IOException {
        long lastCommit = replica.lastCommit(namespace);
        if (lastCommit == 0) {
            return;
        }
        int slot = slots.slotOf(namespace);
        KeyValue forgotten = etcd.get(keys.forgotten());
        long upTo = Math.max(lastCommit, EtcdKeys.forgottenUpTo(forgotten.getValue()));
        // The put comes first, so that the watches receive it before the deletion that it explains.
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.slot(slot), claim(slot).token()))
                .addCompare(Requests.hasModRevision(keys.commit(namespace), lastCommit))
                .addCompare(Requests.hasModRevision(keys.forgotten(), forgotten.getModRevision()))
                .addSuccess(Requests.put(keys.forgotten(), ByteString.copyFromUtf8(Long.toString(upTo)), 0))
                .addSuccess(Requests.delete(keys.commit(namespace)))
                .build());
        if (!response.getSucceeded()) {
            throw new WriteConflictException();
        }
        replica.forgotten(namespace, response.getHeader().getRevision());
    }

    @Override
    public boolean resolveCommit() throws IOException {
        return settlePending().isCommitted();
    }

    /** Resends the pending commit until its outcome is known or the commit timeout expires. */
    private PendingCommit.Outcome settlePending() throws IOException {
        PendingCommit commit = Objects.requireNonNull(pending);
        long startedAt = timeSource.read();
        EtcdException last;
        do {
            try {
                return settled(commit, commit.attempt(etcd));
            } catch (EtcdException e) {
                if (e.isNoSpace()) {
                    // Give up without further retries. etcd stays full until an operator acts, so retrying would only
                    // block the registry's writer thread.
                    throw new CommitInDoubtException(
                            "etcd has no space left, and an earlier attempt to commit may still reach it", e);
                }
                last = e;
            } catch (IOException e) {
                throw new CommitInDoubtException("cannot read etcd's response to a commit (" + e + ")", e);
            }
        } while (pause() && timeSource.read() - startedAt < COMMIT_TIMEOUT.toNanos());
        throw new CommitInDoubtException(
                "etcd did not confirm within " + COMMIT_TIMEOUT.toSeconds() + " s whether a commit took effect ("
                        + last.getMessage()
                        + "); check that a majority of the etcd members are running and can reach each other",
                last);
    }

    /** Sleeps before the next commit attempt. Returns false if the thread was interrupted. */
    private boolean pause() {
        try {
            timeSource.pause(RETRY_DELAY);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private PendingCommit.Outcome settled(PendingCommit commit, PendingCommit.Outcome outcome) {
        if (outcome.etcdRevision() > 0) {
            for (NamespaceChanges changes : commit.changes()) {
                NamespaceState after = changes.after();
                var version = new SeenKeys.Version(outcome.etcdRevision(), after.revision(), after.branch());
                replica.committed(changes.namespace(), outcome.etcdRevision(), after.revision());
                rollbacks.committed(changes.namespace(), version, changes.entries());
            }
        }
        outcome.lost().forEach(slots::lose);
        pending = null;
        return outcome;
    }

    private PendingCommit prepare(List<NamespaceChanges> batch) throws IOException {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        List<PendingCommit.Claim> held = batch.stream()
                .map(changes -> slots.slotOf(changes.namespace()))
                .distinct()
                .map(slot -> new PendingCommit.Claim(slot, claim(slot).token()))
                .toList();
        for (PendingCommit.Claim claim : held) {
            ByteString key = keys.slot(claim.slot());
            request.addCompare(Requests.hasModRevision(key, claim.token())).addFailure(Requests.read(key));
        }

        for (NamespaceChanges changes : batch) {
            ByteString key = keys.commit(changes.namespace());

            ByteString commit = Commit.write(changes.namespace(), changes.after(), changes.entries());
            request.addCompare(Requests.hasModRevision(key, replica.lastCommit(changes.namespace())))
                    .addSuccess(Requests.put(key, commit, 0))
                    .addFailure(Requests.read(key));
            if (changes.isErasure()) {
                request.addSuccess(Requests.deleteAll(keys.rows(changes.namespace())));
            }
            for (NodeId id : changes.changedNodes().keySet()) {
                request.addSuccess(node(changes, id));
            }
        }
        return new PendingCommit(request.build(), held, batch);
    }

    private RequestOp node(NamespaceChanges changes, NodeId id) throws IOException {
        ByteString key = keys.node(changes.namespace(), id);
        StoredNode node = StoredNode.of(changes.after(), id);
        return node.isEmpty() ? Requests.delete(key) : Requests.put(key, node.write(changes.namespace(), id), 0);
    }

    /**
     * Checks that etcd accepts writes, without changing anything. The check is a transaction that contains a put, so
     * etcd refuses the transaction while writes are unavailable. The transaction's two conditions contradict each
     * other, so the put never runs.
     */
    @Override
    public void probe() throws IOException {
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), 0))
                .addCompare(Requests.exists(keys.meta()))
                .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(registryId), 0))
                .addFailure(Requests.read(keys.meta()))
                .build());
        if (!RegistryPresence.idIn(response).equals(registryId)) {
            throw new IOException(
                    "the registry in etcd was replaced while this gateway was running (its id has changed);"
                            + " restart the gateway");
        }
    }

    @Override
    public void close() {
        slots.close();
        replica.close();
    }
}
