package io.rollcall.server.registry;

import java.io.IOException;
import java.util.List;

/**
 * Writes registry changes to the audit log. A change is logged before it is committed, so that no change can take
 * effect without an audit entry. If the commit then fails, the failure is logged too. Only the registry writer calls
 * these methods.
 */
public interface AuditSink {

    /**
     * Logs the changes that are about to be committed. When this method returns, the audit entries are either on disk
     * or will be saved by the store as part of the commit.
     *
     * @param outcomes the outcomes of the commands to commit; each outcome contains at least one change
     * @throws IOException if the entries cannot be made durable, in which case nothing is committed
     */
    void recordIntent(List<CommandOutcome> outcomes) throws IOException;

    /**
     * Adds an audit entry stating that the commit failed. The entry refers to the changes that were most recently
     * passed to {@link #recordIntent}. Does not throw.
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
