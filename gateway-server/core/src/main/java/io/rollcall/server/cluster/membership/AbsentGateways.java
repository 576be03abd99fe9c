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
 * Tracks the gateways that were members of the gateway cluster and no longer run, and raises an alarm about them.
 * Thread-safe.
 *
 * <p>A gateway's membership record disappears when its etcd lease expires. Each gateway thus also writes a copy of
 * the record to a key without a lease. A gateway is absent if only the copy exists. There are two cases:
 *
 * <ul>
 * <li>A <b>lost</b> gateway disappeared without a graceful shutdown. The alarm is raised immediately.
 * <li>A <b>stopped</b> gateway shut down gracefully ({@link Member#isLeaving}), and has {@link #RESTART_TIMEOUT} to
 *     return. After that time, the alarm is raised if only one gateway is still running. If several are running, the
 *     stopped gateway is forgotten, which means that the copy of its record is deleted.
 * </ul>
 *
 * <p>An absent gateway is also forgotten when an administrator dismisses it, or when a new gateway starts at its
 * address.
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
     * Deletes an absent gateway's last membership record from etcd, so that no gateway reports it as absent any more.
     * Blocks while it calls etcd.
     *
     * @return false if the gateway is running again, or its record has already been deleted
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
        // An absent gateway counts as replaced if a running gateway has the same address, and started after the absent
        // one had stopped. The address alone is not enough, because two gateways that run at the same time can have the
        // same address, such as localhost behind a proxy on each host.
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
            // Remove the record from this gateway's cache now, instead of waiting for the etcd watch to report the
            // deletion. Otherwise, an administrator who has just dismissed the gateway might still see it on the next
            // console page.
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

    /**
     * Returns the listener through which this object learns of changed membership records. The caller must register it
     * with the gateway's etcd watch.
     */
    public KeyListener listener() {
        return records;
    }
}
