package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import io.rollcall.net.HostPort;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.CommitInDoubtException;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.Tenure;
import io.rollcall.server.store.ChangedNodes;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.watchdog.OutOfMemory;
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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the registry in etcd, which several gateways share. A commit is one transaction, which takes effect only if this
 * gateway's claims still stand and nobody has committed in its namespaces since:
 *
 * <pre>
 *   compare  w/slot/2a is this claim     w/ns/alpha is the commit that this one follows on
 *   then     w/ns/alpha = revision, leader, founder, log entries     r/alpha/n/… = the changed nodes
 *   else     read both, to learn what became of an earlier attempt
 * </pre>
 *
 * <p>Threads: as {@link RegistryStore}; {@link #tick} on one of its own.
 */
public final class EtcdStore implements RegistryStore {
    private static final Logger log = LoggerFactory.getLogger(EtcdStore.class);

    /** Of etcd's 128 operations and 1.5 MiB; log entries are stored twice, and JSON takes more than memory may. */
    private static final Limits LIMITS = new Limits(120, 200 << 10);

    /** How long a commit waits for a definite answer before its callers are told to try again. */
    private static final Duration LONGEST_COMMIT = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final String registryId;
    private final SecureRandom random;
    private final Waiting waiting;
    private final Gateways gateways;
    private final GatewayLease lease;
    private final Slots slots;
    private final StoredFormat format;
    /** By which this gateway commits, by slot. */
    private final Map<Integer, Claim> claims = new ConcurrentHashMap<>();
    /** Of a slot that it has not claimed yet. */
    private final Claim none;

    private @Nullable Snapshot loaded;
    private volatile @Nullable Replica replica;
    private volatile @Nullable Follower follower;
    private @Nullable PendingCommit pending;

    /**
     * @param token of the slot; 0: it has not decided there yet
     * @param branch of what is decided under it
     */
    private record Claim(long token, long branch) {}

    /** Time, and how to let it pass. */
    public interface Waiting {
        /** The monotonic clock. */
        long nanos();

        void pause(Duration time) throws InterruptedException;

        /** That of the system. */
        static Waiting real(LongSupplier nanos) {
            return new Waiting() {
                @Override
                public long nanos() {
                    return nanos.getAsLong();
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
            Waiting waiting,
            Executor background) {
        this.etcd = etcd;
        this.keys = keys;
        this.registryId = registryId;
        this.random = random;
        this.waiting = waiting;
        this.gateways = new Gateways(keys, gateway, waiting::nanos);
        this.lease = new GatewayLease(etcd, rules, waiting::nanos);
        this.slots = new Slots(rules, etcd, keys, gateway, lease, gateways, waiting::nanos, background, new Turns());
        this.format = new StoredFormat(etcd, keys, rules.beforeAShare(), waiting::nanos);
        this.none = new Claim(0, RegistryIds.branch(random));
    }

    /**
     * Opens the registry, or begins one.
     *
     * @param prefix of all its keys; ends with a slash
     * @param seen this gateway's id, which no other process uses now, and what it has seen of etcd
     * @param background may wait for etcd
     * @throws IOException if etcd cannot be asked
     */
    public static EtcdStore open(
            Etcd etcd,
            String prefix,
            SeenRevision seen,
            SlotRules rules,
            SecureRandom random,
            Waiting waiting,
            Executor background)
            throws IOException {
        EtcdKeys keys = new EtcdKeys(prefix);
        StoredFormat.requireKnown(keys, etcd.range(Requests.get(keys.format())).getKvsList());
        String registryId = registryId(etcd, keys, seen, random);
        Slots.freeOwn(etcd, keys, seen.gateway());
        return new EtcdStore(etcd, keys, seen.gateway(), registryId, rules, random, waiting, background);
    }

    /** Returns the stored id, or a new one for a new registry. */
    private static String registryId(Etcd etcd, EtcdKeys keys, SeenRevision seen, SecureRandom random)
            throws IOException {
        if (etcd.range(Requests.get(keys.meta())).getKvsCount() == 0) {
            seen.requireNone(keys.prefix());
        }
        String fresh = RegistryIds.fresh(random);
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.isAt(keys.meta(), 0))
                .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(fresh), 0))
                .addFailure(Requests.read(keys.meta()))
                .build());
        String id = response.getSucceeded() ? fresh : idIn(response);
        seen.require(id, response.getHeader().getRevision());
        return id;
    }

    private static String idIn(TxnResponse response) {
        return response.getResponses(0).getResponseRange().getKvsList().stream()
                .map(value -> value.getValue().toStringUtf8())
                .findFirst()
                .orElse("");
    }

    /** Takes for which slots this gateway decides. */
    private final class Turns implements Slots.Listener {
        @Override
        public void decides(int slot, Tenure tenure) {
            claims.put(slot, new Claim(tenure.number(), RegistryIds.branch(random)));
            follower().decides(slot, tenure);
        }

        @Override
        public CompletableFuture<Void> standsBy(int slot) {
            return follower().standsBy(slot);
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
        return claims.getOrDefault(slot, none);
    }

    @Override
    public Limits limits() {
        return LIMITS;
    }

    /** Returns the gateways that share the store. */
    public Gateways gateways() {
        return gateways;
    }

    /** Returns the id of the gateway that decides for a namespace; empty: none does. */
    public String decider(NamespaceName namespace) {
        return slots.decider(slots.of(namespace));
    }

    /** Returns the ids of all gateways that decide for any. */
    public Set<String> deciders() {
        return slots.deciders();
    }

    /** Returns whether etcd was put back to an earlier state since this gateway began: it changes nothing then. */
    public boolean hasGoneBack() {
        Replica following = replica;
        return following != null && following.hasGoneBack();
    }

    /** Returns whether the others write a format now that this version does not read: it changes nothing then. */
    public boolean isOutdated() {
        Replica following = replica;
        return following != null && following.isOutdated();
    }

    /** Returns whether this gateway follows the others, and etcd has answered it within its lease and the grace. */
    public boolean isConnected() {
        return takesPart() && lease.present().covers(waiting.nanos());
    }

    /** Returns whether this gateway leaves all slots to others for now, since it and they do not reach each other. */
    public boolean hasSteppedDown() {
        return slots.hasSteppedDown();
    }

    private boolean takesPart() {
        return !hasGoneBack() && !isOutdated();
    }

    @Override
    public Map<NamespaceName, StoredNamespace> load() throws IOException {
        Snapshot snapshot = Snapshot.read(etcd, keys);
        loaded = snapshot;
        return snapshot.namespaces();
    }

    @Override
    public void follow(Follower told) {
        follower = told;
        Replica following = new Replica(etcd, keys, slots, gateways, format, told);
        replica = following;
        following.begin(Objects.requireNonNull(loaded, "load() comes first"));
        loaded = null;
    }

    /** Keeps this gateway's claims. Call it several times a second, once this is followed; waits for etcd. */
    public void tick() throws IOException {
        if (takesPart()) {
            slots.tick();
            format.raise(gateways.commonFormat());
        }
    }

    /**
     * Ends all claims of another gateway whose process is gone.
     *
     * @param peers where others asked it
     */
    public void endLease(HostPort peers) throws IOException {
        for (long ended : gateways.leasesAt(peers)) {
            etcd.revoke(ended);
        }
    }

    /** Tells the other gateways of this one, if it is time. Waits for etcd. */
    public void tell(Gateways.Gateway self) throws IOException {
        if (takesPart()) {
            gateways.tell(etcd, self, lease.present().id());
        }
    }

    /**
     * Hands over to the other gateways what this one decides for, and claims nothing any more.
     *
     * @return completes once they can claim it
     */
    public CompletableFuture<Void> leave() {
        return slots.leave();
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        // It may have been decided under an earlier claim, after which others have committed.
        if (!batch.stream().allMatch(this::isOfPresentClaim)) {
            throw new IOException("another gateway decides now");
        }
        pending = prepare(batch);
        PendingCommit.Outcome outcome;
        try {
            outcome = settlePending(true);
        } catch (RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            throw new CommitInDoubtException("a commit failed that may have reached etcd (" + e + ")", e);
        }
        if (!outcome.isCommitted()) {
            throw new IOException("the commit had no effect: " + outcome.refusal());
        }
    }

    private boolean isOfPresentClaim(NamespaceChanges changes) {
        int slot = slots.of(changes.namespace());
        Claim held = claim(slot);
        return held.token() != 0
                && slots.token(slot) == held.token()
                && changes.after().branch() == held.branch();
    }

    @Override
    public boolean settle() throws IOException {
        return settlePending(false).isCommitted();
    }

    private Replica following() {
        return Objects.requireNonNull(replica, "follow() comes first");
    }

    /**
     * Sends the pending commit until its outcome is known.
     *
     * @param isFresh whether it was never sent
     */
    private PendingCommit.Outcome settlePending(boolean isFresh) throws IOException {
        PendingCommit commit = Objects.requireNonNull(pending);
        boolean mayBeUnderWay = !isFresh;
        long begun = waiting.nanos();
        EtcdException last;
        do {
            try {
                return settled(commit, commit.attempt(etcd));
            } catch (EtcdException e) {
                mayBeUnderWay |= !e.isCertain();
                if (!mayBeUnderWay) {
                    return settled(commit, new PendingCommit.Outcome(0, List.of(), String.valueOf(e.getMessage())));
                }
                last = e;
            } catch (IOException e) {
                throw mayBeUnderWay
                        ? new CommitInDoubtException("etcd's answer to a commit cannot be read (" + e + ")", e)
                        : e;
            }
        } while (pause() && waiting.nanos() - begun < LONGEST_COMMIT.toNanos());
        throw new CommitInDoubtException(
                "etcd has not said for " + LONGEST_COMMIT.toSeconds() + " s whether a commit took effect ("
                        + last.getMessage() + "); see whether most of its members run and reach each other",
                last);
    }

    /** @return false if the thread is to end */
    private boolean pause() {
        try {
            waiting.pause(PAUSE);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private PendingCommit.Outcome settled(PendingCommit commit, PendingCommit.Outcome outcome) {
        if (outcome.at() > 0) {
            commit.changes()
                    .forEach(change -> following().committed(change.namespace(), outcome.at(), change.revision()));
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
            request.addCompare(Requests.isAt(key, claim.token())).addFailure(Requests.read(key));
        }
        List<PendingCommit.Change> expected = new ArrayList<>();
        for (NamespaceChanges changes : batch) {
            ByteString key = keys.commit(changes.namespace());
            expected.add(new PendingCommit.Change(
                    changes.namespace(),
                    changes.after().revision(),
                    changes.after().branch()));
            request.addCompare(Requests.isAt(key, following().lastCommit(changes.namespace())))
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

    /** A transaction that writes under no circumstances, but which etcd refuses while it could not write. */
    @Override
    public void probe() throws IOException {
        TxnResponse response = etcd.txn(TxnRequest.newBuilder()
                .addCompare(Requests.isAt(keys.meta(), 0))
                .addCompare(Requests.isThere(keys.meta()))
                .addSuccess(Requests.put(keys.meta(), ByteString.copyFromUtf8(registryId), 0))
                .addFailure(Requests.read(keys.meta()))
                .build());
        if (!idIn(response).equals(registryId)) {
            throw new IOException("etcd has another registry now; start the gateway again");
        }
    }

    /** Stops deciding, and lets another gateway take over at once. */
    @Override
    public void close() {
        try {
            slots.close();
        } catch (IOException e) {
            log.warn("etcd was not told that this gateway ends; another takes over when its lease has ended", e);
        }
        Replica following = replica;
        if (following != null) {
            following.close();
        }
    }
}
