package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.net.HostPort;
import io.rollcall.server.store.Row;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gateways that share the store, each under a key that ends with its lease. Thread-safe. */
public final class Gateways {
    private static final Logger log = LoggerFactory.getLogger(Gateways.class);
    private static final Row<Gateway> ROW = Row.acrossVersions("gateway", Gateway.class);

    /** How often each tells how far it has followed. */
    private static final Duration EVERY = Duration.ofSeconds(5);

    private final EtcdKeys keys;
    private final String self;
    private final LongSupplier nanos;
    private final Map<String, Running> running = new ConcurrentHashMap<>();
    private volatile long reached;
    /** At which revision of etcd this gateway told last. */
    private long written;

    private long toldAt;
    private long toldLease;
    private @Nullable Gateway lastTold;

    /**
     * @param lease with which its keys end
     * @param since when this gateway first saw it, or saw it return after it had stepped down; on the monotonic clock
     */
    private record Running(Gateway gateway, long lease, long since) {}

    /**
     * A gateway, as it tells of itself.
     *
     * @param id that of its data directory
     * @param nodes where nodes connect
     * @param console where browsers connect
     * @param peers where other gateways connect; null: nowhere
     * @param peerId the SPIFFE ID that it shows there
     * @param format the newest {@link StoredFormat} that it reads; 0: an earlier version does not tell
     * @param settings those that all must have in common, by name; null: an earlier version does not tell
     * @param reachability whom it does not reach
     * @param hasSteppedDown whether it claims no slots while it and others do not reach each other
     * @param isLeaving whether it ends, and claims no slots any more
     * @param behind how many changes of etcd it had still to follow
     * @param at when it said so, by its clock
     */
    public record Gateway(
            String id,
            String nodes,
            String console,
            @Nullable HostPort peers,
            @Nullable String peerId,
            String version,
            int format,
            Instant since,
            @Nullable Map<String, String> settings,
            Reachability reachability,
            boolean hasSteppedDown,
            boolean isLeaving,
            long behind,
            Instant at) {
        public Gateway {
            reachability = Objects.requireNonNullElse(reachability, Reachability.FULL); // an earlier version has none
        }

        /** Returns whether the others must hear of it at once: they choose by it who decides. */
        boolean isNewsAfter(@Nullable Gateway told) {
            return told == null
                    || isLeaving != told.isLeaving
                    || hasSteppedDown != told.hasSteppedDown
                    || !reachability.equals(told.reachability);
        }

        Gateway behind(long changes) {
            return new Gateway(
                    id,
                    nodes,
                    console,
                    peers,
                    peerId,
                    version,
                    format,
                    since,
                    settings,
                    reachability,
                    hasSteppedDown,
                    isLeaving,
                    changes,
                    at);
        }
    }

    /**
     * @param self this gateway's id
     * @param nanos the monotonic clock
     */
    Gateways(EtcdKeys keys, String self, LongSupplier nanos) {
        this.keys = keys;
        this.self = self;
        this.nanos = nanos;
    }

    /** Returns those that run, ordered by id. */
    public List<Gateway> all() {
        return running.values().stream()
                .map(Running::gateway)
                .sorted(Comparator.comparing(Gateway::id))
                .toList();
    }

    /** Returns one that runs, by its id. */
    public Optional<Gateway> find(String id) {
        return Optional.ofNullable(running.get(id)).map(Running::gateway);
    }

    /** Returns whether one with this SPIFFE ID runs. */
    public boolean runs(String peerId) {
        return running.values().stream()
                .anyMatch(one -> peerId.equals(one.gateway().peerId()));
    }

    /** Returns the newest format that all of them read; the first while this one is off the record, as others may be then. */
    int commonFormat() {
        int least = running.values().stream()
                .mapToInt(one -> one.gateway().format())
                .min()
                .orElse(0);
        return running.containsKey(self) ? Math.max(least, StoredFormat.FIRST) : StoredFormat.FIRST;
    }

    /** Returns the names of settings that another gateway has otherwise than this one. */
    public SortedSet<String> differingSettings(Map<String, String> own) {
        SortedSet<String> differing = new TreeSet<>();
        for (Running other : running.values()) {
            Map<String, String> theirs = other.gateway().settings();
            if (theirs != null) {
                own.forEach((name, value) -> {
                    if (!value.equals(theirs.getOrDefault(name, value))) {
                        differing.add(name);
                    }
                });
            }
        }
        if (differing.contains("namespace names")) {
            differing.removeIf(name -> name.startsWith("quota-")); // they are compared for all namespaces at once
        }
        return differing;
    }

    /** Returns the leases of other gateways that others ask at this address. */
    List<Long> leasesAt(HostPort peers) {
        return running.values().stream()
                .filter(one -> !one.gateway().id().equals(self))
                .filter(one -> peers.equals(one.gateway().peers()))
                .map(Running::lease)
                .toList();
    }

    /** Returns the ids of those that may decide, and have run for that long as far as this one knows; and its own. */
    List<String> candidates(Duration atLeast) {
        long now = nanos.getAsLong();
        return running.values().stream()
                .filter(one -> !one.gateway().isLeaving() && !one.gateway().hasSteppedDown())
                .filter(one -> one.gateway().id().equals(self) || now - one.since() >= atLeast.toNanos())
                .map(one -> one.gateway().id())
                .sorted()
                .toList();
    }

    /** Returns whether each of them can ask any other that decides. */
    boolean canAskEachOther() {
        return running.values().stream().allMatch(one -> one.gateway().peers() != null);
    }

    /** Returns up to which revision of etcd this gateway has followed. */
    public long reached() {
        return reached;
    }

    void reached(long revision) {
        reached = Math.max(reached, revision);
    }

    void begin(List<KeyValue> watched) {
        running.keySet()
                .retainAll(watched.stream()
                        .filter(value -> Requests.isWithin(keys.gateways(), value.getKey()))
                        .map(value -> keys.gatewayId(value.getKey()))
                        .toList());
        watched.forEach(this::put);
    }

    void changed(Event event) {
        if (event.getType() == Event.EventType.PUT) {
            put(event.getKv());
        } else if (Requests.isWithin(keys.gateways(), event.getKv().getKey())) {
            running.remove(keys.gatewayId(event.getKv().getKey()));
        }
    }

    private void put(KeyValue value) {
        if (Requests.isWithin(keys.gateways(), value.getKey())) {
            try {
                Gateway told = Sealed.read(ROW, "", 0, value.getValue());
                running.merge(
                        keys.gatewayId(value.getKey()),
                        new Running(told, value.getLease(), nanos.getAsLong()),
                        (known, now) -> known.gateway().hasSteppedDown()
                                ? now
                                : new Running(now.gateway(), now.lease(), known.since()));
            } catch (IOException e) {
                log.warn("a gateway of another version is not shown", e);
            }
        }
    }

    /**
     * Tells of this gateway, if it is time.
     *
     * @param lease with which its key ends; 0: there is none at the moment
     */
    void tell(Etcd etcd, Gateway self, long lease) throws IOException {
        long now = nanos.getAsLong();
        boolean isKnown = lease == toldLease && !self.isNewsAfter(lastTold) && now - toldAt < EVERY.toNanos();
        if (lease != 0 && !isKnown) {
            ByteString value = Sealed.write(ROW, "", 0, self.behind(Math.max(0, written - reached)));
            written = etcd.txn(TxnRequest.newBuilder()
                            .addSuccess(Requests.put(keys.gateway(self.id()), value, lease))
                            .build())
                    .getHeader()
                    .getRevision();
            toldLease = lease;
            lastTold = self;
            toldAt = now;
        }
    }
}
