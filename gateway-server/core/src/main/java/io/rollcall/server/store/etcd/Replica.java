package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.RegistryStore.Follower;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows what all gateways write: one watch, in etcd's order. Tells the registry of commits, the {@link Slots} of
 * claims, and {@link Gateways} of who runs.
 *
 * <p>Threads: reports come one at a time; the registry's writer reads and sets what it has committed itself.
 */
final class Replica implements Etcd.Listener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Replica.class);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final Slots slots;
    private final Gateways gateways;
    private final StoredFormat format;
    private final Follower follower;
    private final Map<NamespaceName, Last> commits = new ConcurrentHashMap<>();
    private volatile Etcd.@Nullable Watching watching;
    private volatile boolean isOver;
    private volatile boolean wentBack;
    private volatile boolean isOutdated;

    /**
     * The last commit of a namespace.
     *
     * @param at the revision of etcd
     * @param revision of the namespace
     */
    private record Last(long at, long revision) {}

    Replica(Etcd etcd, EtcdKeys keys, Slots slots, Gateways gateways, StoredFormat format, Follower follower) {
        this.etcd = etcd;
        this.keys = keys;
        this.slots = slots;
        this.gateways = gateways;
        this.format = format;
        this.follower = follower;
    }

    /** Begins to follow after a snapshot. */
    void begin(Snapshot snapshot) {
        take(snapshot);
        slots.begin(snapshot.watched());
        watch(snapshot.revision() + 1);
    }

    private void take(Snapshot snapshot) {
        for (KeyValue value : snapshot.watched()) {
            NamespaceName namespace = keys.committed(value.getKey()).orElse(null);
            if (namespace != null) {
                StoredNamespace stored = snapshot.namespaces().get(namespace);
                if (stored != null) {
                    committed(namespace, value.getModRevision(), stored.state().revision());
                }
            }
        }
        snapshot.watched().forEach(format::take);
        gateways.begin(snapshot.watched());
        gateways.reached(snapshot.revision());
    }

    private synchronized void watch(long from) {
        if (!isOver) {
            watching = etcd.watch(keys.watched(), from, this);
        }
    }

    /** Returns at which revision of etcd a namespace was last committed; 0: never. */
    long lastCommit(NamespaceName namespace) {
        Last last = commits.get(namespace);
        return last == null ? 0 : last.at();
    }

    /** Takes a commit of this gateway, before or after the watch reports it. */
    void committed(NamespaceName namespace, long at, long revision) {
        commits.merge(namespace, new Last(at, revision), (known, own) -> known.at() > own.at() ? known : own);
    }

    @Override
    public void changed(List<Event> events) {
        for (Event event : events) {
            try {
                changed(event);
            } catch (StoredFormat.TooNewException e) {
                retire(e);
                return;
            } catch (IOException e) {
                log.error("a commit in etcd cannot be read; everything is read again", e);
                readAgain();
                return;
            }
        }
    }

    private void changed(Event event) throws IOException {
        KeyValue value = event.getKv();
        ByteString key = value.getKey();
        NamespaceName namespace = keys.committed(key).orElse(null);
        gateways.reached(value.getModRevision());
        if (namespace != null) {
            if (event.getType() == Event.EventType.PUT) {
                follow(namespace, value);
            }
        } else if (Requests.isWithin(keys.slots(), key)) {
            slots.changed(event);
        } else if (key.equals(keys.meta())) {
            stop("its registry has another id now");
        } else if (key.equals(keys.format())) {
            StoredFormat.requireKnown(keys, List.of(value));
            format.take(value);
        } else {
            gateways.changed(event);
        }
    }

    private void follow(NamespaceName namespace, KeyValue value) throws IOException {
        Last known = commits.getOrDefault(namespace, new Last(0, 0));
        if (value.getModRevision() <= known.at()) {
            return; // this gateway's own, or reported twice
        }
        Commit commit = Commit.read(namespace, value.getValue());
        if (commit.firstRevision() > known.revision() + 1) {
            throw new IOException(
                    "revision " + commit.firstRevision() + " of " + namespace + " came after " + known.revision());
        }
        committed(namespace, value.getModRevision(), commit.revision());
        follower.committed(namespace, commit.branch(), commit.entries(NodeMap.empty()));
    }

    @Override
    public void compacted(long revision) {
        log.warn("this gateway was away for longer than etcd keeps its history; everything is read again");
        readAgain();
    }

    /** Begins anew. Waits until etcd can be read. */
    private void readAgain() {
        Etcd.Watching before = watching;
        if (before != null) {
            before.close();
        }
        while (!isOver) {
            try {
                Snapshot snapshot = Snapshot.read(etcd, keys);
                take(snapshot);
                follower.reloaded(snapshot.namespaces());
                slots.read(snapshot.watched(), snapshot.revision());
                watch(snapshot.revision() + 1);
                return;
            } catch (StoredFormat.TooNewException e) {
                retire(e);
            } catch (IOException e) {
                log.warn("etcd cannot be read; it is tried again", e);
                Pauses.second();
            }
        }
    }

    @Override
    public void wentBack(long revision) {
        stop("it is at revision " + revision + ", before what this gateway has seen");
    }

    private void stop(String why) {
        wentBack = true;
        slots.abandon();
        log.error(
                "etcd was put back to an earlier state ({}); this gateway changes nothing until it is started again",
                why);
    }

    /** The others have moved to a newer format while this gateway was off the record. */
    private void retire(StoredFormat.TooNewException why) {
        isOutdated = true;
        slots.abandon();
        close();
        log.error("this gateway follows and changes nothing any more: {}", why.getMessage());
    }

    /** Returns whether the registry has a format now that this version does not read. */
    boolean isOutdated() {
        return isOutdated;
    }

    /** Returns whether etcd was put back to an earlier state since this gateway began. */
    boolean hasGoneBack() {
        return wentBack;
    }

    @Override
    public synchronized void close() {
        isOver = true;
        if (watching != null) {
            watching.close();
        }
    }
}
