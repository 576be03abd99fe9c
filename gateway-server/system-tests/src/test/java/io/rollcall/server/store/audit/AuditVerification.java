package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying an audit log's hash chain. The verification runs in the test JVM and uses the same verifier
 * as {@link AuditSource#verify}. A gateway may be writing to the log at the same time.
 *
 * @param fault the first mismatch; empty if the log is intact
 */
public record AuditVerification(String fault, long lines, String head) {
    /** Verifies the audit log in a gateway's data directory. */
    public static AuditVerification of(Path dataDir) throws IOException {
        return verify(dataDir, null);
    }

    /**
     * Verifies the audit log, and also checks that the log still contains the checkpoint that {@code head} identifies.
     *
     * @param head the sequence number and hash of a checkpoint, as saved at some earlier time
     */
    public static AuditVerification of(Path dataDir, String head) throws IOException {
        return verify(dataDir, ChainHead.parse(head).orElseThrow());
    }

    /** Asserts that the audit log in each data directory is intact. */
    public static void assertIntact(Path... dataDirs) throws IOException {
        for (Path dataDir : dataDirs) {
            assertThat(of(dataDir).fault()).as("the fault in %s", dataDir).isEmpty();
        }
    }

    private static AuditVerification verify(Path dataDir, @Nullable ChainHead head) throws IOException {
        ChainVerifier verifier = new ChainVerifier(head);
        new AuditSource(dataDir).forEach(verifier::accept);
        return new AuditVerification(
                verifier.fault().orElse(""), verifier.records(), verifier.head().toString());
    }
}
