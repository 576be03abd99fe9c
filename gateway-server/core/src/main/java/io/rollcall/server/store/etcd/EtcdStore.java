package io.rollcall.server.store.etcd;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.net.HostPort;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.CommitInDoubtException;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.ChangedNodes;
import io.rollcall.server.store.RegistryIds;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the registry in etcd, so that several gateways can share the registry. Namespaces are divided into groups
 * called slots. A gateway claims a slot by writing the gateway id to the slot's key, and owns the slot while that claim
 * stays in place (see {@link Slots}). Each commit is one etcd transaction (txn). The transaction succeeds only if this
 * gateway still owns the affected slots and no other commit has changed the same namespaces. For example, for the
 * namespace "alpha":
 *
 * <pre>
 *   if    the slot's key holds this gateway's claim, and the key w/ns/alpha holds the preceding commit
 *   then  put w/ns/alpha (revision, leader, bootstrap state, log entries) and r/alpha/… (the changed nodes)
 *   else  read the slot's key and w/ns/alpha, to determine whether an earlier attempt took effect
 * </pre>
 *
 * <p>Threading: as specified by {@link RegistryStore}, except that {@link #tick} runs on its own thread.
 */
public final class EtcdStore implements RegistryStore {
    private static final Logger log = LoggerFactory.getLogger(EtcdStore.class);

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
    private final Membership gateways;
    private final GatewayLease lease;
    private final Slots slots;
    private final StoredFormat format;
    /** This gateway's most recent claim on each slot, by slot number. */
    private final Map<Integer, Claim> claims = new ConcurrentHashMap<>();
    /** The placeholder for a slot that this gateway has never claimed. */
    private final Claim unclaimed;

    private @Nullable Snapshot loaded;
    private volatile @Nullable Replica replica;
    private volatile @Nullable Follower follower;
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
                    Thread.sleep(time.toMillis());
                }
            };
        }
    }

    private EtcdStore(
            Etcd etcd,
            EtcdKeys keys,
            String gateway,
            String registryId,
            SlotRules rules,
            SecureRandom random,
            TimeSource timeSource,
            Executor background) {
        this.etcd = etcd;
        this.keys = keys;
        this.registryId = registryId;
        this.random = random;
        this.timeSource = timeSource;
        this.gateways = new Membership(keys, gateway, timeSource);
        this.lease = new GatewayLease(etcd, rules, timeSource);
        this.slots =
                new Slots(rules, etcd, keys, gateway, lease, gateways, timeSource, background, new OwnershipListener());
        this.format = new StoredFormat(etcd, keys, rules.rebalanceDelay(), timeSource);
        this.unclaimed = new Claim(0, RegistryIds.newBranch(random));
    }

    /**
     * Opens the registry, or creates it if there is none.
     *
     * @param prefix the prefix of all keys; must end with a slash
     * @param seen the file that stores this gateway's id and the latest etcd revision that this gateway has seen. No
     *     other process may be using the same gateway id.
     * @param background an executor whose tasks may block on etcd
     * @throws IOException if etcd is unreachable
     */
    public static EtcdStore open(
            Etcd etcd,
            String prefix,
            SeenRevision seen,
            SlotRules rules,
            SecureRandom random,
            TimeSource timeSource,
            Executor background)
            throws IOException {
        EtcdKeys keys = new EtcdKeys(prefix);
        StoredFormat.requireSupported(
                keys, etcd.range(Requests.get(keys.format())).getKvsList());
        String registryId = registryId(etcd, keys, seen, random);
        Slots.releaseStaleClaims(etcd, keys, seen.gateway());
        return new EtcdStore(etcd, keys, seen.gateway(), registryId, rules, random, timeSource, background);
    }

    /** Returns the registry id. If etcd has no registry yet, an id is generated and stored first. */
    private static String registryId(Etcd etcd, EtcdKeys keys, SeenRevision seen, SecureRandom random)
            throws IOException {
        if (!RegistryPresence.check(etcd, keys)) {
            seen.requireNoRegistrySeen(keys.prefix());
        }
        String newId = RegistryIds.newId(random);
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.hasModRevision(keys.meta(), 0))
                .addCompare(Requests.hasModRevision(keys.unfinishedImport(), 0))
                .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(newId), 0))
                .addFailure(Requests.read(keys.meta()))
                .build());
        String id = response.getSucceeded() ? newId : idIn(response);
        if (id.isEmpty()) {
            throw RegistryPresence.unfinishedImport(keys); // the import began after the check above
        }
        seen.requireNotRolledBack(id, response.getHeader().getRevision());
        return id;
    }

    private static String idIn(TxnResponse response) {
        return response.getResponses(0).getResponseRange().getKvsList().stream()
                .map(value -> value.getValue().toStringUtf8())
                .findFirst()
                .orElse("");
    }

    /**
     * Records each slot that this gateway claims, and notifies the {@link Follower} when this gateway gains or loses a
     * slot.
     */
    private final class OwnershipListener implements Slots.Listener {
        @Override
        public void promoted(int slot, Ownership ownership) {
            claims.put(slot, new Claim(ownership.number(), RegistryIds.newBranch(random)));
            follower().promoted(slot, ownership);
        }

        @Override
        public CompletableFuture<Void> demoted(int slot) {
            return follower().demoted(slot);
        }

        private Follower follower() {
            return Objects.requireNonNull(follower);
        }
    }

    @Override
    public String registryId() {
        return registryId;
    }

    @Override
    public int slot(NamespaceName namespace) {
        return slots.of(namespace);
    }

    @Override
    public long branch(int slot) {
        return claim(slot).branch();
    }

    private Claim claim(int slot) {
        return claims.getOrDefault(slot, unclaimed);
    }

    @Override
    public Limits limits() {
        return LIMITS;
    }

    /** Returns the gateways that share the store. */
    public Membership gateways() {
        return gateways;
    }

    /** Returns the id of the gateway that owns a namespace, or an empty string if the namespace has no owner. */
    public String owner(NamespaceName namespace) {
        return slots.owner(slots.of(namespace));
    }

    /** Returns the ids of all gateways that own at least one slot. */
    public Set<String> owners() {
        return slots.owners();
    }

    /** Returns whether etcd was rolled back since this gateway started. If so, the gateway no longer writes. */
    public boolean isRolledBack() {
        Replica currentReplica = replica;
        return currentReplica != null && currentReplica.isRolledBack();
    }

    /**
     * Returns whether the other gateways have switched to a storage format that this gateway version cannot read. If
     * so, this gateway no longer writes to etcd.
     */
    public boolean isOutdated() {
        Replica currentReplica = replica;
        return currentReplica != null && currentReplica.isOutdated();
    }

    /**
     * Returns whether this gateway is connected to etcd. The gateway counts as connected if it is still replicating the
     * registry and etcd has acknowledged a lease keepalive recently (within the lease TTL plus the grace period).
     */
    public boolean isConnected() {
        return isParticipating() && lease.current().covers(timeSource.read());
    }

    /**
     * Returns whether this gateway has temporarily released all slots because it is partitioned from other gateways.
     */
    public boolean hasSteppedDown() {
        return slots.hasSteppedDown();
    }

    private boolean isParticipating() {
        return !isRolledBack() && !isOutdated();
    }

    @Override
    public Map<NamespaceName, StoredNamespace> load() throws IOException {
        Snapshot snapshot = Snapshot.read(etcd, keys);
        loaded = snapshot;
        return snapshot.namespaces();
    }

    @Override
    public void follow(Follower newFollower) {
        follower = newFollower;
        Replica currentReplica = new Replica(etcd, keys, slots, gateways, format, newFollower);
        replica = currentReplica;
        currentReplica.start(Objects.requireNonNull(loaded, "load() must be called first"));
        loaded = null;
    }

    /**
     * Keeps this gateway's etcd lease alive, and claims or releases slots as needed. Call this method several times per
     * second after {@link #follow}. Blocks while it calls etcd.
     */
    public void tick() throws IOException {
        if (isParticipating()) {
            slots.tick();
            format.raise(gateways.commonFormat());
        }
    }

    /**
     * Revokes the etcd lease of another gateway whose process has exited. This releases all slots that the gateway
     * owned.
     *
     * @param peerAddress the address of that gateway's peer port
     */
    public void revokeLease(HostPort peerAddress) throws IOException {
        for (long leaseId : gateways.leasesAt(peerAddress)) {
            etcd.revoke(leaseId);
        }
    }

    /** Publishes this gateway's membership record if an update is due. Blocks while it calls etcd. */
    public void publish(Membership.Gateway self) throws IOException {
        if (isParticipating()) {
            gateways.publish(etcd, self, lease.current().id());
        }
    }

    /**
     * Releases all of this gateway's slots to the other gateways, and stops claiming slots.
     *
     * @return a future that completes once the other gateways can claim the slots
     */
    public CompletableFuture<Void> leave() {
        return slots.leave();
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        // Refuse the batch if this gateway has lost one of the affected slots since the batch was built. This applies
        // even if the gateway has since regained the slot, because another gateway may have committed in between.
        if (!batch.stream().allMatch(this::isUnderCurrentClaim)) {
            throw new IOException("another gateway owns the namespace now");
        }
        pending = prepare(batch);
        PendingCommit.Outcome outcome;
        try {
            outcome = settlePending(true);
        } catch (RuntimeException | Error e) {
            throw new CommitInDoubtException("a commit failed but may have reached etcd (" + e + ")", e);
        }
        if (!outcome.isCommitted()) {
            throw new IOException("the commit had no effect: " + outcome.refusal());
        }
    }

    private boolean isUnderCurrentClaim(NamespaceChanges changes) {
        int slot = slots.of(changes.namespace());
        Claim held = claim(slot);
        return held.token() != 0
                && slots.token(slot) == held.token()
                && changes.after().branch() == held.branch();
    }

    @Override
    public boolean resolveCommit() throws IOException {
        return settlePending(false).isCommitted();
    }

    private Replica requireReplica() {
        return Objects.requireNonNull(replica, "follow() must be called first");
    }

    /**
     * Resends the pending commit until its outcome is known or the commit timeout expires.
     *
     * @param isFirstAttempt true if the commit has never been sent
     */
    private PendingCommit.Outcome settlePending(boolean isFirstAttempt) throws IOException {
        PendingCommit commit = Objects.requireNonNull(pending);
        boolean mayBeInFlight = !isFirstAttempt;
        long startedAt = timeSource.read();
        EtcdException last;
        do {
            try {
                return settled(commit, commit.attempt(etcd));
            } catch (EtcdException e) {
                mayBeInFlight |= !e.isDefinite();
                if (!mayBeInFlight) {
                    return settled(commit, new PendingCommit.Outcome(0, List.of(), String.valueOf(e.getMessage())));
                }
                last = e;
            } catch (IOException e) {
                throw mayBeInFlight
                        ? new CommitInDoubtException("cannot read etcd's response to a commit (" + e + ")", e)
                        : e;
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
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private PendingCommit.Outcome settled(PendingCommit commit, PendingCommit.Outcome outcome) {
        if (outcome.etcdRevision() > 0) {
            commit.changes().forEach(change -> requireReplica()
                    .committed(change.namespace(), outcome.etcdRevision(), change.revision()));
        }
        outcome.lost().forEach(slots::lose);
        pending = null;
        return outcome;
    }

    private PendingCommit prepare(List<NamespaceChanges> batch) throws IOException {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        List<PendingCommit.Claim> held = batch.stream()
                .map(changes -> slots.of(changes.namespace()))
                .distinct()
                .map(slot -> new PendingCommit.Claim(slot, claim(slot).token()))
                .toList();
        for (PendingCommit.Claim claim : held) {
            ByteString key = keys.slot(claim.slot());
            request.addCompare(Requests.hasModRevision(key, claim.token())).addFailure(Requests.read(key));
        }
        List<PendingCommit.Change> expected = new ArrayList<>();
        for (NamespaceChanges changes : batch) {
            ByteString key = keys.commit(changes.namespace());
            expected.add(new PendingCommit.Change(
                    changes.namespace(),
                    changes.after().revision(),
                    changes.after().branch()));
            request.addCompare(Requests.hasModRevision(key, requireReplica().lastCommit(changes.namespace())))
                    .addSuccess(Requests.put(
                            key,
                            Commit.write(changes.namespace(), changes.after(), changes.entries(), format.written()),
                            0))
                    .addFailure(Requests.read(key));
            for (NodeId id : ChangedNodes.of(changes.entries()).keySet()) {
                request.addSuccess(node(changes, id));
            }
        }
        return new PendingCommit(request.build(), held, expected);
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
        if (!idIn(response).equals(registryId)) {
            throw new IOException(
                    "the registry in etcd was replaced while this gateway was running (its id has changed);"
                            + " restart the gateway");
        }
    }

    /** Releases all slots, so that other gateways can take over immediately. */
    @Override
    public void close() {
        try {
            slots.close();
        } catch (IOException e) {
            log.warn(
                    "could not release this gateway's slots; other gateways will take them over"
                            + " when this gateway's etcd lease expires",
                    e);
        }
        Replica currentReplica = replica;
        if (currentReplica != null) {
            currentReplica.close();
        }
    }
}
