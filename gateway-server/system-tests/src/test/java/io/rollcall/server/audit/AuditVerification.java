package io.rollcall.server.audit;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying an audit log's hash chain. The verification runs in the test JVM and uses the same verifier
 * as the {@link AuditVerify} tool. Unlike the tool, this class reads the log only once. This class may therefore report
 * a false mismatch if a gateway is writing to the log at the same time.
 *
 * @param fault the first mismatch, as {@code file:line: reason}; empty if the log is intact
 */
public record AuditVerification(String fault, long lines, String head) {
    /** Verifies the audit log in a gateway's data directory. */
    public static AuditVerification of(Path dataDir) throws IOException {
        return verify(dataDir, null);
    }

    /**
     * Verifies the audit log, and also checks that the log still contains the line that {@code head} identifies.
     *
     * @param head the sequence number and hash of the log's last line, as saved at some earlier time
     */
    public static AuditVerification of(Path dataDir, String head) throws IOException {
        return verify(dataDir, ChainHead.parse(head).orElseThrow());
    }

    private static AuditVerification verify(Path dataDir, @Nullable ChainHead head) throws IOException {
        ChainVerifier verifier = new ChainVerifier(dataDir.resolve(AuditFiles.DIRECTORY), head, (seq, text) -> {});
        String fault = verifier.verify().map(ChainFault::toString).orElse("");
        return new AuditVerification(fault, verifier.lines(), verifier.head().toString());
    }
}
