package io.rollcall.server.store;

import io.rollcall.server.base.threads.Program;
import java.io.IOException;

/** Thrown when an operation has failed after it may have changed the store. The operation can safely be repeated. */
public final class UnfinishedException extends IOException {

    /** @param advice a sentence that explains what to do next */
    public UnfinishedException(String operation, IOException cause, String advice) {
        super("The " + operation + " may not have finished: " + Program.describe(cause) + ". " + advice, cause);
    }

    public static UnfinishedException ofRestore(IOException cause) {
        return new UnfinishedException(
                "restore", cause, "Fix the cause, and run the restore again before you start a gateway");
    }
}
