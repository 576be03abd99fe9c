package io.rollcall.server.cluster.membership;

import com.google.protobuf.ByteString;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.KeyListener;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.store.etcd.WatchedValues;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the gateways that were members of the gateway cluster and no longer run, and raises an alarm about them. A
 * gateway's membership record disappears with its etcd lease. Each gateway therefore also writes a copy to a key
 * without a lease, from which all other gateways can determine that it is absent.
 *
 * <ul>
 * <li>A <b>lost</b> gateway disappeared without a graceful shutdown. It raises the alarm immediately.
 * <li>A <b>stopped</b> gateway ({@link Member#isLeaving}) has {@link #RESTART_TIMEOUT} to return. It then raises the
 *     alarm if only one gateway is left, and is forgotten otherwise.
 * </ul>
 *
 * A gateway is also forgotten when an administrator dismisses it, or when a new gateway starts at its address.
 * Thread-safe.
 */
public final class AbsentGateways {
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(10);
    private static final int MAX_ADDRESSES_IN_ALARM = 5;

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final Membership membership;
    private final Alarms alarms;
    private final Clock clock;
    private final WatchedValues<LastRecord> records;

    private record LastRecord(Member gateway, long modRevision) {}

    public AbsentGateways(Etcd etcd, EtcdKeys keys, Membership membership, Alarms alarms, Clock clock) {
        this.etcd = etcd;
        this.keys = keys;
        this.membership = membership;
        this.alarms = alarms;
        this.clock = clock;
        this.records = new WatchedValues<>(
                keys.lastRecord(""), value -> new LastRecord(Member.read(value.getValue()), value.getModRevision()));
    }

    /** Returns the last membership record of each lost or stopped gateway, ordered by id. */
    public List<Member> all() {
        return notRunning().stream()
                .map(LastRecord::gateway)
                .filter(gateway -> !isObsolete(gateway))
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    /**
     * Forgets an absent gateway at all gateways. Blocks while it calls etcd.
     *
     * @return false if the gateway has returned or is already forgotten
     */
    public boolean dismiss(String id) throws EtcdException {
        for (LastRecord record : notRunning()) {
            if (record.gateway().id().equals(id) && forget(record)) {
                updateAlarm();
                return true;
            }
        }
        return false;
    }

    /** Updates the alarm and deletes obsolete records. Call this method every second. Blocks while it calls etcd. */
    public void check() throws EtcdException {
        updateAlarm();
        for (LastRecord record : notRunning()) {
            if (isObsolete(record.gateway())) {
                forget(record);
            }
        }
    }

    private List<LastRecord> notRunning() {
        Set<String> running = runningIds();
        return records.all().stream()
                .filter(record -> !running.contains(record.gateway().id()))
                .toList();
    }

    /**
     * Returns the IDs of the running gateways. The result always includes this gateway, although its own membership
     * record is missing at startup and after its etcd lease has expired.
     */
    private Set<String> runningIds() {
        return Stream.concat(
                        Stream.of(membership.self()), membership.all().stream().map(Member::id))
                .collect(Collectors.toSet());
    }

    private boolean isObsolete(Member absent) {
        // An absent gateway counts as replaced if a running gateway has its address and started after it had stopped.
        // The address alone is not enough, because two gateways that ran at the same time can have the same address,
        // such as localhost behind a proxy on each host.
        boolean isReplaced = membership.all().stream()
                .anyMatch(other ->
                        other.nodes().equals(absent.nodes()) && other.since().isAfter(absent.at()));
        return isReplaced
                || (absent.isLeaving() && isOverdue(absent) && runningIds().size() > 1);
    }

    private boolean isOverdue(Member absent) {
        return !absent.isLeaving() || clock.instant().isAfter(absent.at().plus(RESTART_TIMEOUT));
    }

    /**
     * Deletes an absent gateway's last membership record from etcd, unless the gateway has returned and rewritten it.
     */
    private boolean forget(LastRecord record) throws EtcdException {
        ByteString key = keys.lastRecord(record.gateway().id());
        boolean isDeleted = etcd.writeIf(key, record.modRevision(), Requests.delete(key));
        if (isDeleted) {
            // Update the local copy now, because the administrator's next page may be rendered before the watch reports
            // the deletion.
            records.remove(key, record);
        }
        return isDeleted;
    }

    private synchronized void updateAlarm() {
        List<String> missing =
                all().stream().filter(this::isOverdue).map(Member::nodes).toList();
        boolean isAlone = runningIds().size() == 1;
        alarms.raiseIf(
                !missing.isEmpty(),
                AlarmType.GATEWAY_MISSING,
                "redundancy is " + (isAlone ? "lost" : "reduced") + ", because "
                        + (missing.size() == 1 ? "a gateway is" : missing.size() + " gateways are") + " missing: "
                        + missing.stream().limit(MAX_ADDRESSES_IN_ALARM).collect(Collectors.joining(", ")),
                isAlone
                        ? "no other gateway can take over if this gateway fails"
                        : "the remaining gateways carry more load, and fewer of them can fail",
                "start each missing gateway, or dismiss it on the Gateways page if it will not return");
    }

    /** Returns the listener that must receive the watched keys. */
    public KeyListener listener() {
        return records;
    }
}
