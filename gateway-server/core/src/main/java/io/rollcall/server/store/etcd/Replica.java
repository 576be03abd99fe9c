package io.rollcall.server.store.etcd;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.EndedSessions;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.RegistryStore.Follower;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this gateway up to date with what all gateways write to etcd. A single etcd watch delivers the writes in
 * revision order. This class passes each namespace's commits to the in-memory registry. It passes changes to the other
 * watched keys, such as the owners of slots, to each {@link KeyListener}.
 *
 * <p>Threading: watch callbacks are serialized. The registry's writer thread concurrently looks up each namespace's
 * latest commit, and records the commits that this gateway makes.
 */
final class Replica implements Etcd.Listener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Replica.class);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final List<KeyListener> listeners;
    private final ReplicaFreshness.Cursor cursor;
    private final RollbackDetector rollbacks;
    private final Runnable onStop;
    private final Map<NamespaceName, LatestCommit> commits = new ConcurrentHashMap<>();
    /** The namespaces whose commits cannot be applied, because their earlier state could not be read. */
    private final Set<NamespaceName> damaged = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Follower follower;
    private volatile long appliedRevision;
    private volatile long cursorRevision;

    /** The etcd revision of the latest transaction in which the watch has seen a gateway forget a namespace. */
    private volatile long lastForgetting;

    private volatile Etcd.WatchHandle watchHandle = () -> {};
    private volatile boolean isClosed;
    private volatile @Nullable IOException stopCause;

    /**
     * The latest commit of a namespace.
     *
     * @param etcdRevision the etcd revision of the commit
     * @param revision the namespace's revision after the commit
     * @param isTombstone whether this is no commit, but this gateway's own removal of the commit key
     */
    private record LatestCommit(long etcdRevision, long revision, boolean isTombstone) {}

    /** @param onStop runs when etcd was rolled back or has a format that this gateway version cannot read */
    Replica(
            Etcd etcd,
            EtcdKeys keys,
            List<KeyListener> listeners,
            ReplicaFreshness freshness,
            RollbackDetector rollbacks,
            Runnable onStop) {
        this.etcd = etcd;
        this.keys = keys;
        this.listeners = List.copyOf(listeners);
        this.cursor = freshness.cursor(keys.watched());
        this.rollbacks = rollbacks;
        this.onStop = onStop;
    }

    /**
     * Starts to replicate from a snapshot of etcd, by watching for all changes after the snapshot's revision.
     * {@code newFollower} receives those changes, and must already have loaded the snapshot's namespaces.
     */
    void start(Snapshot snapshot, Follower newFollower) {
        follower = newFollower;
        applySnapshot(snapshot);
        watchAfter(snapshot);
    }

    private void applySnapshot(Snapshot snapshot) {
        // The snapshot may be older than a tombstone. The follower must then learn of the removal from the new watch.
        commits.values().removeIf(LatestCommit::isTombstone);
        damaged.clear();
        damaged.addAll(snapshot.damaged().keySet());
        // A namespace is damaged if its state could not be read from etcd. The key that holds its latest commit may
        // even be missing, so forget that commit. If the key does exist, the loop below records the commit again.
        damaged.forEach(commits::remove);
        for (KeyValue value : snapshot.watched()) {
            NamespaceName namespace = keys.commitNamespace(value.getKey()).orElse(null);
            if (namespace != null) {
                StoredNamespace stored = snapshot.namespaces().get(namespace);
                committed(
                        namespace,
                        value.getModRevision(),
                        stored == null ? 0 : stored.state().revision());
            }
        }
        appliedRevision = Math.max(appliedRevision, snapshot.revision());
    }

    private void watchAfter(Snapshot snapshot) {
        advanceCursor(snapshot.revision(), snapshot.revision());
        listeners.forEach(listener -> listener.reset(snapshot.watched(), snapshot.revision()));
        synchronized (this) {
            if (!isClosed) {
                watchHandle = etcd.watch(keys.watched(), snapshot.revision() + 1, this);
            }
        }
    }

    long appliedRevision() {
        return appliedRevision;
    }

    /** Returns the etcd revision of a namespace's latest commit, or 0 if the namespace has no commits. */
    long lastCommit(NamespaceName namespace) {
        LatestCommit last = commits.get(namespace);
        return last == null || last.isTombstone() ? 0 : last.etcdRevision();
    }

    /**
     * Records a namespace's latest commit, unless a later one is already recorded. For this gateway's own commits, both
     * the writer thread and the watch may call this method, in either order.
     */
    void committed(NamespaceName namespace, long etcdRevision, long revision) {
        commits.merge(
                namespace,
                new LatestCommit(etcdRevision, revision, false),
                (known, own) -> known.etcdRevision() > own.etcdRevision() ? known : own);
    }

    /**
     * Records that this gateway has removed a namespace's commit key at an etcd revision. The watch may not have
     * delivered the namespace's commits yet, and would take them for new ones. A tombstone therefore stays until the
     * watch delivers the removal.
     */
    synchronized void forgotten(NamespaceName namespace, long etcdRevision) {
        damaged.remove(namespace);
        commits.computeIfPresent(
                namespace,
                (_, last) -> last.etcdRevision() > etcdRevision
                        ? last
                        : new LatestCommit(etcdRevision, last.revision(), true));
    }

    /**
     * Checks whether etcd was restored from an older snapshot, each time the watch connects. After a restore with
     * {@code --bump-revision}, etcd's revision is higher than before, and the watch resumes without an error. The check
     * therefore compares the keys in etcd with the versions that this gateway has already seen.
     */
    @Override
    public void connected() throws EtcdException {
        try {
            rollbacks.check();
        } catch (EtcdException e) {
            throw e;
        } catch (IOException e) {
            stopOrReload(e);
        }
    }

    @Override
    public void changed(List<Event> events) {
        long latestCommit = 0;
        for (Event event : events) {
            try {
                changed(event);
                if (event.getKv().getKey().startsWith(keys.commits())) {
                    latestCommit = event.getKv().getModRevision();
                }
            } catch (IOException e) {
                stopOrReload(e);
                return;
            }
        }
        advanceCursor(appliedRevision, latestCommit);
    }

    private void stopOrReload(IOException failure) {
        if (failure instanceof RolledBackException || failure instanceof FormatKey.TooNewException) {
            stop(failure);
        } else {
            log.error("cannot read a commit from etcd; reloading the registry", failure);
            reload();
        }
    }

    @Override
    public void progressed(long revision) {
        if (revision > cursorRevision) {
            advanceCursor(revision, 0);
        }
    }

    /**
     * Reports to {@link ReplicaFreshness} that this gateway is up to date as of an etcd revision. The report is
     * deferred until the registry has applied all commits up to that revision. The registry does so on another thread,
     * which may be blocked, and readers do not see a commit until it has been applied.
     */
    private void advanceCursor(long revision, long latestCommit) {
        cursorRevision = revision;
        Objects.requireNonNull(follower).whenApplied(() -> cursor.advance(revision, latestCommit));
    }

    private void changed(Event event) throws IOException {
        KeyValue value = event.getKv();
        ByteString key = value.getKey();
        NamespaceName namespace = keys.commitNamespace(key).orElse(null);
        appliedRevision = Math.max(appliedRevision, value.getModRevision());
        if (namespace != null && event.getType() == Event.EventType.PUT) {
            applyCommit(namespace, value);
        } else if (key.equals(keys.forgotten())) {
            lastForgetting = value.getModRevision();
        } else if (namespace != null && value.getModRevision() == lastForgetting) {
            rollbacks.changed(event);
            followForgetting(namespace, lastForgetting);
        } else if (key.equals(keys.meta())) {
            throw rollbacks.detected("another gateway has detected the rollback, or the registry id has changed");
        } else if (key.equals(keys.format())) {
            FormatKey.requireNotTooNew(keys, List.of(value));
        } else {
            rollbacks.changed(event);
            listeners.forEach(listener -> listener.changed(event));
        }
    }

    /**
     * Notifies the follower that a commit key was removed, unless this gateway has since committed to a new namespace
     * of the same name.
     *
     * <p>If this gateway has removed the key itself, a reload at the same moment may have returned the namespace to the
     * follower, which must therefore be notified too. The writer may already be committing to a new namespace then.
     */
    private synchronized void followForgetting(NamespaceName namespace, long etcdRevision) {
        LatestCommit last = commits.get(namespace);
        if (last == null || last.etcdRevision() > etcdRevision) {
            return;
        }
        if (commits.remove(namespace, last)) {
            damaged.remove(namespace);
            Objects.requireNonNull(follower)
                    .forgotten(namespace, last.isTombstone() ? last.revision() : Long.MAX_VALUE);
        }
    }

    private void applyCommit(NamespaceName namespace, KeyValue value) throws IOException {
        LatestCommit known = commits.getOrDefault(namespace, new LatestCommit(0, 0, false));
        // Skip a commit that this gateway has already recorded, unless the namespace is damaged (its state could not be
        // read). When this gateway erases a damaged namespace, it records the erasing commit itself. The watch event
        // for that commit must still reach the code below, which stops treating the namespace as damaged.
        if (value.getModRevision() <= known.etcdRevision() && !damaged.contains(namespace)) {
            return; // already applied: this gateway made the commit, or the event is a duplicate
        }
        Commit commit = Commit.read(namespace, value.getValue());
        List<LogEntry> entries = commit.entries(NodeMap.empty());
        rollbacks.received(namespace, value.getModRevision(), commit, entries);
        if (commit.isErasure()) {
            committed(namespace, value.getModRevision(), commit.revision());
            damaged.remove(namespace);
            NamespaceState empty = commit.state(NodeMap.empty(), EndedSessions.none());
            Objects.requireNonNull(follower).reloaded(Map.of(namespace, new StoredNamespace(empty, List.of())));
            return;
        }
        if (damaged.contains(namespace)) {
            // This gateway could not load the namespace, but a gateway that loaded it before the damage can still
            // commit to it. Record the commit's revision, but apply nothing, because there is no state to apply it to.
            committed(namespace, value.getModRevision(), commit.revision());
            return;
        }
        if (commit.firstRevision() > known.revision() + 1 && !commit.beginsHistory()) {
            throw new IOException("the history of namespace " + namespace + " has a gap: received revision "
                    + commit.firstRevision() + " after revision " + known.revision());
        }
        committed(namespace, value.getModRevision(), commit.revision());
        Objects.requireNonNull(follower).committed(namespace, commit.branch(), entries);
    }

    @Override
    public void compacted(long revision) {
        log.warn("this gateway has missed more etcd revisions than it can replay; reloading the registry");
        reload();
    }

    /** Reloads everything from a new snapshot and restarts the watch. Retries until etcd is readable. */
    private void reload() {
        watchHandle.close();
        String lastFailure = "";
        while (!isClosed) {
            try {
                Snapshot snapshot = Snapshot.read(etcd, keys);
                rollbacks.check();
                // The check has passed, so any commit key that etcd lacks was removed on purpose.
                for (NamespaceName namespace : List.copyOf(commits.keySet())) {
                    if (!snapshot.namespaces().containsKey(namespace)
                            && !snapshot.damaged().containsKey(namespace)) {
                        followForgetting(namespace, snapshot.revision());
                    }
                }
                applySnapshot(snapshot);
                Objects.requireNonNull(follower).reloaded(snapshot.namespaces());
                snapshot.damaged().forEach(follower::damaged);
                watchAfter(snapshot);
                return;
            } catch (RolledBackException | FormatKey.TooNewException e) {
                stop(e);
            } catch (IOException e) {
                if (!lastFailure.equals(e.toString())) {
                    log.warn("cannot read from etcd; retrying: {}", e.getMessage());
                }
                lastFailure = e.toString();
                Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
            }
        }
    }

    @Override
    public void rolledBack(long revision) {
        stop(rollbacks.detected(
                "etcd is at revision " + revision + ", but this gateway has already seen a higher revision"));
    }

    /**
     * Stops replicating because etcd was rolled back, or because a newer gateway has raised the storage format. That
     * happens only if this gateway's membership record was missing from etcd for a long time.
     */
    private void stop(IOException cause) {
        stopCause = cause;
        cursor.stop();
        onStop.run();
        close();
        log.error("this gateway has stopped replicating and writing: {}", cause.getMessage());
    }

    /** Returns whether the registry has switched to a storage format that this gateway version cannot read. */
    boolean isOutdated() {
        return stopCause instanceof FormatKey.TooNewException;
    }

    /** Returns whether etcd was rolled back since this gateway started. */
    boolean isRolledBack() {
        return stopCause instanceof RolledBackException;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        watchHandle.close();
    }
}
