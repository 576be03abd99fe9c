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

    /** Classifies a failed write to the store. */
    public static FailureCause of(IOException failure) {
        return failure instanceof WriteConflictException || failure instanceof StoreFullException
                ? REFUSED
                : OUTCOME_UNKNOWN;
    }
}
