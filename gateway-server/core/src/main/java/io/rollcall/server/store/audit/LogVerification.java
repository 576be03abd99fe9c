package io.rollcall.server.store.audit;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Verifies that an audit log has not been modified, for {@code rollcall-gateway audit verify}. */
public final class LogVerification {
    private LogVerification() {}

    /**
     * Returns a description of the first fault, or empty if the log is intact.
     *
     * @param head a checkpoint that the log must contain, or null to skip that check
     * @param report receives the description of an intact log, line by line
     * @throws IOException if the log cannot be read
     */
    public static Optional<String> run(AuditSource log, @Nullable ChainHead head, Consumer<String> report)
            throws IOException {
        ChainVerifier verifier = new ChainVerifier(head);
        log.forEach(verifier::accept);
        Optional<String> fault = verifier.fault();
        if (fault.isPresent()) {
            return Optional.of("Audit log verification failed: " + log.path() + ": " + fault.get());
        }
        verifier.summaries().forEach(report);
        report.accept(String.format(
                Locale.ROOT,
                "Verified %s: %,d %s, head %s",
                log.path(),
                verifier.records(),
                verifier.records() == 1 ? "record" : "records",
                verifier.head()));
        report.accept(
                head != null
                        ? "Audit log OK."
                        : "Audit log OK. To detect truncation too, pass --head with the latest 'audit log: head'"
                                + " value in the gateway's log.");
        return Optional.empty();
    }
}
