package io.rollcall.server.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Raises an alarm when a client presents a revision that is not in this registry's history, which suggests that the
 * store was restored to an earlier state. Thread-safe.
 *
 * <p>A client could also cause a false alarm by making up a revision. To limit the harm, the alarm applies only to that
 * client's namespace, identifies the client, and is not raised again while it is active.
 */
public final class LostBranchDetector {
    /** How long the alarm stays active after a client last presented an unknown revision. */
    private static final Duration ALARM_DURATION = Duration.ofHours(1);

    private final Alarms alarms;
    private final Ticker ticker;
    private final Map<NamespaceName, Long> lastDetectedNanos = new ConcurrentHashMap<>();

    public LostBranchDetector(Alarms alarms, Ticker ticker) {
        this.alarms = alarms;
        this.ticker = ticker;
    }

    /**
     * Returns whether a client's revision is part of the namespace's history. If it is not, this method also raises the
     * rollback alarm, unless the revision is too old to verify.
     *
     * @param branch the number of the branch (a line of history; see {@link Branches}) that the client received
     *     together with the revision. If the client sent no branch, pass 0; the revision is then assumed to be in the
     *     history
     * @param revision the client's revision. The caller must already have checked that the client's registry id matches
     *     this registry's id
     */
    public boolean isInHistory(
            NamespaceName namespace, NamespaceState state, long branch, long revision, Caller caller) {
        if (branch == 0 || state.has(branch, revision)) {
            return true;
        }
        // Raise the alarm only if the client's revision is recent. The registry keeps branch numbers only for recent
        // revisions, so failing to find an old revision's branch does not mean that the store was rolled back.
        if (revision >= state.revision() - RegistryStore.RETAINED_ENTRIES && recordDetection(namespace)) {
            alarms.raise(
                    subject(namespace),
                    caller + " presented revision " + revision + ", which is not in this registry's history",
                    "if the store was restored to an earlier state, all changes acknowledged after that state"
                            + " are lost; affected clients receive a full snapshot of the current state",
                    "restore the store only from backups made by 'rollcall-gateway backup FILE'; if the store was not restored,"
                            + " find out where that client got the revision");
        }
        return false;
    }

    /**
     * Raises the rollback alarm because a node has presented an epoch that is higher than the registry's confirmed
     * epoch (B7). The store has probably been lost or restored since that node joined its cluster.
     *
     * @param isAdoptable whether the registry adopts that epoch without an operator
     */
    public void reportUnknownEpoch(NamespaceName namespace, long memberOfEpoch, boolean isAdoptable, Caller caller) {
        if (!recordDetection(namespace)) {
            return;
        }
        String problem = caller + " is a member of epoch " + memberOfEpoch + ", which this registry had not reached";
        if (isAdoptable) {
            alarms.raise(
                    subject(namespace),
                    problem,
                    "the store has probably lost changes, which may include revocations; the gateway adopts that epoch"
                            + " once no recorded member holds a lease, and refuses its members until then",
                    "if the store was rolled back, repeat the changes that were made since; if the recorded cluster is"
                            + " running too, stop its nodes");
        } else {
            alarms.raise(
                    subject(namespace),
                    problem,
                    "the members of that epoch are refused, and the namespace may have two clusters",
                    "if the store was lost or restored, stop the nodes of the recorded cluster and run 'rollcall cluster reset "
                            + namespace + " --force --reason restore'"
                            + "; otherwise, check that the node's storage belongs to this namespace");
        }
    }

    /** Raises the rollback alarm because a node has a valid certificate for a key that the store lacks (B7). */
    public void reportUnknownKey(NamespaceName namespace, NodeId node) {
        if (recordDetection(namespace)) {
            alarms.raise(
                    subject(namespace),
                    "node " + node + " has a valid certificate, but the store has no record of its enrollment",
                    "the store has probably lost changes, which may include revocations; no new cluster starts while"
                            + " that node keeps trying to connect",
                    "if the store was rolled back, repeat the changes that were made since, and stop that node or"
                            + " enroll it again");
        }
    }

    /**
     * Clears the alarm of each namespace in which no client has presented an unknown revision for an hour. Must be
     * called periodically.
     */
    public void expire() {
        long now = ticker.read();
        lastDetectedNanos.forEach((namespace, detectedAt) -> {
            if (now - detectedAt > ALARM_DURATION.toNanos() && lastDetectedNanos.remove(namespace, detectedAt)) {
                alarms.clear(subject(namespace));
            }
        });
    }

    /**
     * Records the time of a detection, which keeps the namespace's alarm active for another hour. Returns true if the
     * alarm is not active yet, so that the caller must raise it.
     */
    private boolean recordDetection(NamespaceName namespace) {
        lastDetectedNanos.put(namespace, ticker.read());
        return !alarms.isActive(subject(namespace));
    }

    private static Alarm.Subject subject(NamespaceName namespace) {
        return Alarm.Subject.of(Alarm.AlarmType.ROLLED_BACK, namespace);
    }
}
