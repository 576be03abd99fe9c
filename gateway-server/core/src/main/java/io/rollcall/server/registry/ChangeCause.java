package io.rollcall.server.registry;

import java.util.Arrays;

/**
 * Why a namespace has changed. Each {@link LogEntry} and each audit record of a change stores its cause, so that every
 * gateway describes the change in the same way. The names of the constants are stored, and must not change.
 */
public enum ChangeCause {
    /** A node has begun a session. */
    REGISTRATION("RegisterNode"),
    /** A session has registered again with another explanation, or in a new epoch. */
    REPEATED_REGISTRATION("RegisterNode"),
    ADDRESS_CHANGE("RegisterNode"),
    /** A suspected session has registered again. */
    RESUMED_REGISTRATION("RegisterNode"),
    /** An active session has changed nothing but its metadata or capabilities. */
    METADATA_UPDATE("RegisterNode"),
    /** A node that is about to leave has sent its last metadata. */
    LAST_UPDATE("RecordLastUpdate"),
    READY_REPORT("ReportReady"),
    LEADER_REPORT("UpdateLeader"),
    LEADER_WITHDRAWAL("UpdateLeader"),
    LEADER_CLEARED("ClearLeader"),
    CONFLICT_ENDED("ClearConflict"),
    /** Any of the next five causes, which the audit records of earlier releases do not tell apart. */
    REMOVAL("RemoveNode"),
    DEREGISTRATION("RemoveNode"),
    RETIREMENT("RemoveNode"),
    FAILURE_REPORT("RemoveNode"),
    EVICTION("RemoveNode"),
    REVOCATION("RemoveNode"),
    STOPPED_NODE_REMOVAL("RemoveStoppedNode"),
    EXIT_REPORT("ReportExit"),
    KILL_REPORT("ReportKilled"),
    LEASE_SWEEP("LeaseSweep"),
    TIMING_CHANGE("ChangeLeaseTimings"),
    SUCCESSION("RecordSuccessor"),
    LATER_RUN("ExcuseEarlierRuns"),
    PROBE_REPORT("RecordProbes"),
    EPOCH_REQUEST("RequestEpoch"),
    GRANT_RECEIPT("RecordGrantReceipt"),
    LATER_EPOCH("RecordLaterEpoch"),
    RESET("ResetBootstrap"),
    RECOVERY("RecoverCluster"),
    RESTORE("MarkRestored"),
    RESTORE_UPDATE("UpdateRestored"),
    RESTORE_OUTLOOK("RecordRestoreOutlook"),
    ROLLBACK("MarkRolledBack"),
    ERASURE("EraseNamespace"),
    /** The entry comes from a release that stored no cause. */
    UNKNOWN("");

    private final String method;

    ChangeCause(String method) {
        this.method = method;
    }

    /** Returns the field {@code method} of the audit record. Tools that read the audit log depend on these names. */
    public String method() {
        return method;
    }

    /** Returns the most general cause that has this {@link #method}, for an audit record that states no cause. */
    public static ChangeCause ofMethod(String method) {
        return Arrays.stream(values())
                .filter(cause -> cause.method.equals(method))
                .findFirst()
                .orElse(UNKNOWN);
    }
}
