package io.rollcall.server.audit;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The result of the verifier behind {@link AuditVerify}, run in this JVM. Unlike the program, it reads the log only
 * once, so it may report a fault in a log that a gateway is writing.
 *
 * @param fault the first mismatch, as {@code file:line: reason}; empty if the log is intact
 */
public record AuditVerification(String fault, long lines, String head) {
    /** Verifies the audit log in a gateway's data directory. */
    public static AuditVerification of(Path dataDir) throws IOException {
        return verify(dataDir, null);
    }

    /** Verifies the log, and compares it with a head that was kept elsewhere. */
    public static AuditVerification of(Path dataDir, String head) throws IOException {
        return verify(dataDir, ChainHead.parse(head).orElseThrow());
    }

    private static AuditVerification verify(Path dataDir, @Nullable ChainHead head) throws IOException {
        ChainVerifier verifier = new ChainVerifier(dataDir.resolve(AuditFiles.DIRECTORY), head, (seq, text) -> {});
        String fault = verifier.verify().map(ChainFault::toString).orElse("");
        return new AuditVerification(fault, verifier.lines(), verifier.head().toString());
    }
}
