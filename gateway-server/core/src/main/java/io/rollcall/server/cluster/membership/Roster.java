package io.rollcall.server.cluster.membership;

import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.registry.RosterListener;
import io.rollcall.server.registry.RosterListener.Entry;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.etcd.ChecksummedValue;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.store.etcd.StoredFormat;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the roster, which lists the gateways that have used the registry within the audit log's retention period.
 * Unlike a membership record, an entry is not attached to a lease. A gateway therefore also finds the gateways that
 * exited before it started.
 *
 * <p>Gateway versions without a roster never read its keys, so the roster is independent of the {@link StoredFormat}.
 * Used by one thread.
 */
public final class Roster {
    private static final Logger log = LoggerFactory.getLogger(Roster.class);
    private static final Row<Entry> ROW = Row.acrossVersions("roster", Entry.class);
    private static final Duration MAX_UPDATE_INTERVAL = Duration.ofHours(1);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final Duration retention;
    private final Duration updateInterval;
    private final Clock clock;
    private final RosterListener listener;

    private Entry own;
    private Set<String> running = Set.of();
    private Map<String, Entry> reported = Map.of();

    /**
     * @param gateway this gateway's id
     * @param retention how long an entry remains after its last update
     */
    public Roster(Etcd etcd, EtcdKeys keys, String gateway, Duration retention, Clock clock, RosterListener listener) {
        this.etcd = etcd;
        this.keys = keys;
        this.retention = retention;
        this.updateInterval = Collections.min(List.of(MAX_UPDATE_INTERVAL, retention.dividedBy(4)));
        this.clock = clock;
        this.listener = listener;
        this.own = new Entry(gateway, "", clock.instant(), Instant.EPOCH);
    }

    /**
     * Renews this gateway's entry and reports the roster's changes, if an update is due or an argument has changed.
     * Call this method several times per second. Blocks while it calls etcd.
     *
     * @param address this gateway's address, or an empty string if its port is not open yet
     * @param runningNow the ids of the running gateways
     */
    public void update(String address, Set<String> runningNow) throws IOException {
        Instant now = clock.instant();
        boolean isDue = Duration.between(own.seen(), now).abs().compareTo(updateInterval) >= 0;
        if (!isDue && address.equals(own.address()) && runningNow.equals(running)) {
            return;
        }
        Map<String, Entry> entries = readAndPrune(now);
        Entry stored = entries.getOrDefault(own.gateway(), own);
        Entry renewed = new Entry(own.gateway(), address.isEmpty() ? stored.address() : address, stored.since(), now);
        etcd.txn(TxnRequest.newBuilder()
                .addSuccess(Requests.put(keys.roster(own.gateway()), ChecksummedValue.write(ROW, "", 0, renewed), 0))
                .build());
        entries.put(own.gateway(), renewed);
        entries.values().stream()
                .filter(entry -> !entry.equals(reported.get(entry.gateway())))
                .forEach(listener::listed);
        reported = entries;
        running = runningNow;
        own = new Entry(own.gateway(), address, stored.since(), now);
    }

    private Map<String, Entry> readAndPrune(Instant now) throws EtcdException {
        Map<String, Entry> entries = new TreeMap<>();
        for (KeyValue value : etcd.range(Requests.all(keys.roster("")).build()).getKvsList()) {
            Entry entry;
            try {
                entry = ChecksummedValue.read(ROW, "", 0, value.getValue());
            } catch (IOException e) {
                log.warn("ignoring the unreadable etcd key {}", value.getKey().toStringUtf8(), e);
                continue;
            }
            if (entry.seen().isAfter(now.minus(retention))) {
                entries.put(entry.gateway(), entry);
            } else {
                etcd.txn(TxnRequest.newBuilder()
                        .addCompare(Requests.hasModRevision(value.getKey(), value.getModRevision()))
                        .addSuccess(Requests.delete(value.getKey()))
                        .build());
            }
        }
        return entries;
    }
}
