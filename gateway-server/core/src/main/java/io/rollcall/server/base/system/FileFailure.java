package io.rollcall.server.base.system;

import io.rollcall.file.FileErrors;
import io.rollcall.file.InputLimit;
import java.io.IOException;

/** Explains to an operator why a file could not be used. */
public final class FileFailure {
    private FileFailure() {}

    /** Returns the error message for a file that the gateway cannot read. */
    public static String unreadable(IOException e) {
        return describe("cannot be read", e, "check that the file exists and that the gateway's user can read it");
    }

    /**
     * Returns an error message that states what failed, why it failed and how to fix it.
     *
     * @param failure the failure, such as "cannot be read"
     * @param remedy the remedy to suggest. It is replaced with {@link OpenFiles#REMEDY} if the process has run out of
     *     file descriptors.
     */
    public static String describe(String failure, IOException e, String remedy) {
        if (e instanceof InputLimit.ExceededException) {
            return "is " + e.getMessage();
        }
        return OpenFiles.causedByExhaustion(e)
                ? failure + " (" + OpenFiles.EXHAUSTED_MESSAGE + "); " + OpenFiles.REMEDY
                : failure + " (" + FileErrors.reason(e) + "); " + remedy;
    }
}
