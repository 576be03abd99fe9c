package io.rollcall.server.store;

import java.io.IOException;
import java.util.List;

/**
 * Checks and adjusts the records from a backup or an etcd snapshot during a restore, before any gateway uses them. For
 * example, a filter can revoke join tokens. The store cannot do this itself, because it does not interpret the content
 * of records.
 */
@FunctionalInterface
public interface RestoreFilter {
    /**
     * Returns the records to store in place of the given ones. The returned records must have the same keys as the
     * given ones, but may have different values.
     *
     * @param records some or all of the restored records. A restore may call this method several times, but it passes
     *     all records of the same kind in the same call.
     * @throws IOException if the records must not be restored; the message explains what to do
     */
    List<RawRecord> apply(List<RawRecord> records, RestoreRecord restore) throws IOException;
}
