package io.rollcall.server.audit;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Verifies that audit logs have not been modified, for {@code rollcall-gateway audit verify}. */
public final class LogVerification {
    private final List<AuditSource> sources;
    private final boolean isCrossChecked;
    private final @Nullable ChainHead head;
    private final Set<String> lostGateways;
    private final Consumer<String> report;

    /**
     * @param sources one log, or the logs of the members of one gateway cluster
     * @param head a checkpoint that the log must contain, or null to skip that check
     * @param lostGateways the IDs of the gateways whose logs may be missing from {@code sources}
     * @param report receives the description of everything that has been verified
     */
    public LogVerification(
            List<AuditSource> sources, @Nullable ChainHead head, Set<String> lostGateways, Consumer<String> report) {
        this.sources = sources.stream().distinct().toList();
        this.isCrossChecked = sources.size() > 1;
        this.head = head;
        this.lostGateways = lostGateways;
        this.report = report;
    }

    /**
     * Returns a description of the first fault, or empty if the logs are intact.
     *
     * @throws IOException if a log cannot be read
     */
    public Optional<String> run() throws IOException, InterruptedException {
        CrossLogVerifier shared = new CrossLogVerifier();
        try {
            for (AuditSource source : sources) {
                ChainVerifier verifier = verify(source, shared);
                verifier.summaries().forEach(report);
                report.accept(String.format(
                        Locale.ROOT,
                        "Verified %s: %,d records, head %s",
                        source.path(),
                        verifier.records(),
                        verifier.head()));
                report.accept(successMessage());
            }
            if (isCrossChecked) {
                return crossCheck(shared);
            }
            ClusterVerification.notesOnSingleLog(shared).forEach(report);
            return Optional.empty();
        } catch (InvalidLogException e) {
            return Optional.of("Audit log verification failed: " + e.getMessage());
        }
    }

    private Optional<String> crossCheck(CrossLogVerifier shared) throws IOException, InterruptedException {
        ClusterVerification.Logs again = verifier -> {
            for (AuditSource source : sources) {
                verify(source, verifier);
            }
        };
        ClusterVerification result = ClusterVerification.of(shared, again, lostGateways);
        if (!result.isOk()) {
            return Optional.of(result.message());
        }
        report.accept(result.message());
        return Optional.empty();
    }

    private ChainVerifier verify(AuditSource source, CrossLogVerifier shared) throws IOException {
        ChainVerifier verifier = new ChainVerifier(head);
        source.forEach(text -> {
            AuditRecord record = verifier.accept(text).orElse(null);
            // The namespaces' records take a lot of memory in "shared", which needs them only to compare several logs.
            if (record != null && (isCrossChecked || record.chain().equals(Chain.GATEWAY))) {
                shared.read(source.path().toString(), record.chain(), record.seq(), record.json());
            }
        });
        Optional<String> fault = verifier.fault();
        if (fault.isPresent()) {
            throw new InvalidLogException(source.path() + ": " + fault.get());
        }
        return verifier;
    }

    /** Returns the message for an intact log. The advice varies, because a head applies to only one log. */
    private String successMessage() {
        if (head != null) {
            return "Audit log OK.";
        }
        return isCrossChecked
                ? "Audit log OK. To detect truncation too, verify this directory separately with --head."
                : "Audit log OK. To detect truncation too, pass --head with the latest 'audit log: head'"
                        + " value in the gateway's log.";
    }

    private static final class InvalidLogException extends IOException {
        InvalidLogException(String message) {
            super(message);
        }
    }
}
