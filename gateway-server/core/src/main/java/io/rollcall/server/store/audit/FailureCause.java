package io.rollcall.server.store.audit;

import io.rollcall.server.store.records.StoreFullException;
import io.rollcall.server.store.records.WriteConflictException;
import java.io.IOException;

/** Why a permitted request has {@linkplain AuditEvent#failed failed}. The constant names are written to the audit log. */
public enum FailureCause {
    /** The gateway or its store refused the change, so it was not applied. */
    REFUSED,
    /** The change was not confirmed, and may have been applied. */
    OUTCOME_UNKNOWN,
    /** The request ended with an unexpected exception, which the gateway has logged. It may have been applied. */
    INTERNAL_ERROR;

    /** Returns whether a record with this {@code cause} field describes a request that may have been applied. */
    public static boolean isInDoubt(String cause) {
        return cause.equals(OUTCOME_UNKNOWN.name()) || cause.equals(INTERNAL_ERROR.name());
    }

    /** Describes a write to the store that has failed with this cause, as a clause. */
    public String describeWrite() {
        return this == REFUSED ? "the store refused the change" : "the store did not confirm the change";
    }

    /** Classifies a failed write to the store. */
    public static FailureCause of(IOException failure) {
        return failure instanceof WriteConflictException || failure instanceof StoreFullException
                ? REFUSED
                : OUTCOME_UNKNOWN;
    }
}
