package io.rollcall.server.store.etcd;

import com.github.benmanes.caffeine.cache.Ticker;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the gateways that share the store. Each gateway publishes a record under a key that is attached to that
 * gateway's etcd lease. Thread-safe.
 */
public final class Membership {
    private static final Logger log = LoggerFactory.getLogger(Membership.class);
    private static final Row<Gateway> ROW = Row.acrossVersions("gateway", Gateway.class);

    /** The interval at which each gateway republishes its record. The record includes the gateway's replication lag. */
    private static final Duration PUBLISH_INTERVAL = Duration.ofSeconds(5);

    private final EtcdKeys keys;
    private final String self;
    private final Ticker ticker;
    private final Map<String, RunningGateway> running = new ConcurrentHashMap<>();
    private volatile long appliedRevision;
    /** The etcd revision at which this gateway last published its record. */
    private long publishedRevision;

    private long publishedAt;
    private long publishedLease;
    private @Nullable Gateway lastPublished;

    /**
     * A running gateway, as this gateway observes it in etcd.
     *
     * @param lease the etcd lease to which the running gateway's keys are attached
     * @param since the monotonic time at which the running gateway's record was first seen. This time is reset when
     *     that gateway becomes eligible to own namespaces again after a network partition.
     */
    private record RunningGateway(Gateway gateway, long lease, long since) {}

    /**
     * The membership record that a gateway publishes about itself. The names of this record's components are stored in
     * etcd as JSON field names, so they must not change.
     *
     * @param id the gateway's id, which is stored in the gateway's data directory
     * @param nodes the address to which nodes connect
     * @param console the address to which browsers connect
     * @param peers the address to which other gateways connect, or null if the gateway has no peer port
     * @param peerId the SPIFFE ID that the gateway presents on its peer port
     * @param format the newest {@link StoredFormat} that the gateway can read, or 0 if the gateway runs an older
     *     version that does not publish this field
     * @param settings the settings that must match on all gateways, by name, or null if the gateway runs an older
     *     version that does not publish this field
     * @param reachability the peers that the gateway cannot reach
     * @param hasSteppedDown whether the gateway has stopped claiming slots (groups of namespaces) because it is
     *     partitioned from other gateways
     * @param isLeaving whether the gateway is shutting down and has stopped claiming slots
     * @param behind the gateway's replication lag, in etcd revisions
     * @param at the time at which the gateway published this record, on its own clock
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
            // Records written by earlier gateway versions have no reachability field.
            reachability = Objects.requireNonNullElse(reachability, Reachability.FULL);
        }

        /**
         * Returns whether this record must be published immediately instead of at the next interval. That is the case
         * if, compared with {@code previous}, a field has changed that affects the assignment of namespaces to
         * gateways.
         */
        boolean needsImmediatePublish(@Nullable Gateway previous) {
            return previous == null
                    || isLeaving != previous.isLeaving
                    || hasSteppedDown != previous.hasSteppedDown
                    || !reachability.equals(previous.reachability);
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
     */
    Membership(EtcdKeys keys, String self, Ticker ticker) {
        this.keys = keys;
        this.self = self;
        this.ticker = ticker;
    }

    /** Returns the running gateways, ordered by id. */
    public List<Gateway> all() {
        return running.values().stream()
                .map(RunningGateway::gateway)
                .sorted(Comparator.comparing(Gateway::id))
                .toList();
    }

    /** Returns the running gateway with the given id, if there is one. */
    public Optional<Gateway> find(String id) {
        return Optional.ofNullable(running.get(id)).map(RunningGateway::gateway);
    }

    /** Returns whether a gateway with this SPIFFE ID is running. */
    public boolean isRunning(String peerId) {
        return running.values().stream()
                .anyMatch(member -> peerId.equals(member.gateway().peerId()));
    }

    /**
     * Returns the newest storage format that all gateways can read. If this gateway's own membership record is missing,
     * the records of other gateways may be missing as well, so the method falls back to the oldest format.
     */
    int commonFormat() {
        int min = running.values().stream()
                .mapToInt(member -> member.gateway().format())
                .min()
                .orElse(0);
        return running.containsKey(self) ? Math.max(min, StoredFormat.FIRST) : StoredFormat.FIRST;
    }

    /** Returns the names of the settings whose values differ between this gateway and any other. */
    public SortedSet<String> differingSettings(Map<String, String> own) {
        SortedSet<String> differing = new TreeSet<>();
        for (RunningGateway other : running.values()) {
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
            // Quota settings are compared by hash, and each hash includes the names of the configured namespaces. If
            // two gateways have different namespaces, all quota hashes therefore differ too. Report only the difference
            // in namespaces.
            differing.removeIf(name -> name.startsWith("quota-"));
        }
        return differing;
    }

    /** Returns the etcd lease ids of the other gateways whose peer port has the given address. */
    List<Long> leasesAt(HostPort peerAddress) {
        return running.values().stream()
                .filter(member -> !member.gateway().id().equals(self))
                .filter(member -> peerAddress.equals(member.gateway().peers()))
                .map(RunningGateway::lease)
                .toList();
    }

    /**
     * Returns the ids of the gateways that are eligible to own namespaces. A gateway is not eligible if it is shutting
     * down or has stepped down because of a network partition. Gateways other than this one must also have been running
     * for at least {@code minUptime}.
     */
    List<String> candidates(Duration minUptime) {
        long now = ticker.read();
        return running.values().stream()
                .filter(member ->
                        !member.gateway().isLeaving() && !member.gateway().hasSteppedDown())
                .filter(member -> member.gateway().id().equals(self) || now - member.since() >= minUptime.toNanos())
                .map(member -> member.gateway().id())
                .sorted()
                .toList();
    }

    /** Returns whether every gateway has a peer port, which is required for forwarding requests between gateways. */
    boolean allHavePeerPorts() {
        return running.values().stream().allMatch(member -> member.gateway().peers() != null);
    }

    /** Returns the latest etcd revision that this gateway has applied. */
    public long reached() {
        return appliedRevision;
    }

    void reached(long revision) {
        appliedRevision = Math.max(appliedRevision, revision);
    }

    void reset(List<KeyValue> watched) {
        running.keySet()
                .retainAll(watched.stream()
                        .filter(value -> Requests.hasPrefix(keys.gateways(), value.getKey()))
                        .map(value -> keys.gatewayId(value.getKey()))
                        .toList());
        watched.forEach(this::put);
    }

    void changed(Event event) {
        if (event.getType() == Event.EventType.PUT) {
            put(event.getKv());
        } else if (Requests.hasPrefix(keys.gateways(), event.getKv().getKey())) {
            running.remove(keys.gatewayId(event.getKv().getKey()));
        }
    }

    private void put(KeyValue value) {
        if (Requests.hasPrefix(keys.gateways(), value.getKey())) {
            try {
                Gateway published = ChecksummedValue.read(ROW, "", 0, value.getValue());
                running.merge(
                        keys.gatewayId(value.getKey()),
                        new RunningGateway(published, value.getLease(), ticker.read()),
                        (known, now) -> known.gateway().hasSteppedDown()
                                ? now
                                : new RunningGateway(now.gateway(), now.lease(), known.since()));
            } catch (IOException e) {
                log.warn("ignoring an unreadable membership record, which another gateway version may have written", e);
            }
        }
    }

    /**
     * Publishes this gateway's record if an update is due.
     *
     * @param lease the lease to attach the key to, or 0 if there is currently no lease, in which case nothing is
     *     published
     */
    void publish(Etcd etcd, Gateway self, long lease) throws IOException {
        long now = ticker.read();
        boolean isUpToDate = lease == publishedLease
                && !self.needsImmediatePublish(lastPublished)
                && now - publishedAt < PUBLISH_INTERVAL.toNanos();
        if (lease != 0 && !isUpToDate) {
            ByteString value =
                    ChecksummedValue.write(ROW, "", 0, self.behind(Math.max(0, publishedRevision - appliedRevision)));
            publishedRevision = etcd.txn(TxnRequest.newBuilder()
                            .addSuccess(Requests.put(keys.gateway(self.id()), value, lease))
                            .build())
                    .getHeader()
                    .getRevision();
            publishedLease = lease;
            lastPublished = self;
            publishedAt = now;
        }
    }
}
