package io.rollcall.server.registry;

import java.io.IOException;
import java.util.List;

/**
 * Writes registry changes to the audit log. A change is logged before or with its commit, so that no change can take
 * effect without an audit record. If the record was written first and the commit fails, the failure is logged too. Only
 * the registry writer calls these methods.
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
     * Logs that the most recent commit has failed, after {@link #recordIntent} has logged its changes. If the audit
     * records were to be saved by that same commit, they were never stored, so this method writes nothing. Does not
     * throw.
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
