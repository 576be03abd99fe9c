package io.rollcall.server.registry;

import java.io.IOException;
import java.util.List;

/**
 * Writes registry changes to the audit log. A change is logged either before its commit or as part of that commit, so
 * that no change can take effect without an audit record. If a change was logged beforehand and its commit then fails,
 * the failure is logged too. Only the registry's writer thread calls these methods.
 */
public interface AuditSink {

    /**
     * Logs the changes that are about to be committed. When this method returns, the audit records are either on disk
     * or will be saved by the store as part of the commit.
     *
     * @param outcomes the outcomes of the commands to commit; an outcome without log entries stands for the erasure of
     *     a deleted namespace's data
     * @throws IOException if the records cannot be made durable, in which case nothing is committed
     */
    void recordIntent(List<CommandOutcome> outcomes) throws IOException;

    /**
     * Logs that the changes last passed to {@link #recordIntent} could not be committed. Does not throw.
     *
     * <p>If the store saves audit records as part of the commit itself, the failed commit has left no record that needs
     * correcting. This method then writes nothing.
     */
    void retract();

    /** Logs a command that was refused and changed nothing. Does not block or throw. */
    void recordRefusal(CommandOutcome outcome);

    /**
     * Checks that the audit log is writable.
     *
     * @throws IOException if it is not writable; the message gives the reason
     */
    void probe() throws IOException;
}
