package io.rollcall.server.store;

import java.io.IOException;
import java.util.List;

/** Checks and changes restored records before a gateway can serve them. The store itself treats them as opaque. */
@FunctionalInterface
public interface RestoreFilter {
    /**
     * Returns the records to store in place of the given ones. Their values may differ, but their keys are the same.
     *
     * @param records all records of one or more kinds
     * @throws IOException if the records must not be restored; the message explains what to do
     */
    List<RawRecord> apply(List<RawRecord> records, RestoreRecord restore) throws IOException;
}
