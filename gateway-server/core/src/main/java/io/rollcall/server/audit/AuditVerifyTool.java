package io.rollcall.server.audit;

import io.rollcall.server.ops.watchdog.Program;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies that the audit log has not been modified. This is the main class of {@code scripts/audit-verify}. */
public final class AuditVerifyTool {
    private static final int VERIFICATION_FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;
    private static final int NOT_CHECKED = 3;
    private static final String FAILURE_PREFIX = "Audit log verification failed: ";

    private AuditVerifyTool() {}

    /**
     * @param arguments the value of {@code --head}, the comma-separated values of {@code --without}, and one or more
     *     {@linkplain AuditSource logs}. The {@code --head} value is the number and hash of a checkpoint that the log
     *     must contain, or an empty string if the option was not given. If there are several logs, they must belong to
     *     members of the same gateway cluster.
     */
    public static void main(String[] arguments) {
        Program.run("audit-verify: ", NOT_CHECKED, () -> run(arguments));
    }

    private static void run(String[] arguments) throws IOException, InterruptedException {
        ChainHead head = ChainHead.parse(arguments[0]).orElse(null);
        if (head == null && !arguments[0].isEmpty()) {
            fail(
                    "audit-verify: " + arguments[0] + " is not a valid value for --head"
                            + " (expected: a number, a colon and a hash of 64 hex digits)",
                    BAD_ARGUMENTS);
        }
        List<AuditSource> sources =
                Arrays.stream(arguments).skip(2).map(AuditVerifyTool::source).toList();
        List<AuditSource> distinct = sources.stream().distinct().toList();
        CrossLogVerifier shared = new CrossLogVerifier();
        for (AuditSource source : distinct) {
            ChainVerifier verifier = verify(source, head, shared, sources.size() > 1);
            verifier.summaries().forEach(System.out::println);
            System.out.printf(
                    Locale.ROOT,
                    "Verified %s: %,d records, head %s%n",
                    source.path(),
                    verifier.records(),
                    verifier.head());
            System.out.println(successMessage(head != null, sources.size()));
        }
        if (sources.size() == 1) {
            ClusterVerification.notesOnSingleLog(shared).forEach(System.out::println);
            return;
        }
        ClusterVerification.Logs again = verifier -> {
            for (AuditSource source : distinct) {
                verify(source, null, verifier, true);
            }
        };
        ClusterVerification result =
                ClusterVerification.of(shared, again, Set.copyOf(List.of(arguments[1].split(","))));
        if (!result.isOk()) {
            fail(result.message(), VERIFICATION_FAILED);
        }
        System.out.println(result.message());
    }

    /**
     * Verifies one log, and exits if the log is invalid.
     *
     * @param isCrossChecked whether {@code shared} needs the namespaces' records, for which it uses a lot of memory
     */
    private static ChainVerifier verify(
            AuditSource source, @Nullable ChainHead head, CrossLogVerifier shared, boolean isCrossChecked)
            throws IOException {
        ChainVerifier verifier = new ChainVerifier(head);
        source.forEach(text -> {
            AuditRecord record = verifier.accept(text).orElse(null);
            if (record != null && (isCrossChecked || record.chain().equals(Chain.GATEWAY))) {
                shared.read(source.path().toString(), record.chain(), record.seq(), record.json());
            }
        });
        verifier.fault().ifPresent(fault -> fail(FAILURE_PREFIX + source.path() + ": " + fault, VERIFICATION_FAILED));
        return verifier;
    }

    /**
     * Returns the message to print for an intact log. The advice depends on the number of directories, because
     * {@code --head} can be used only when a single directory is verified.
     */
    private static String successMessage(boolean hasHead, int directoryCount) {
        if (hasHead) {
            return "Audit log OK.";
        }
        return directoryCount == 1
                ? "Audit log OK. To detect truncation too, pass --head with the latest 'audit log: head'"
                        + " value in the gateway's log."
                : "Audit log OK. To detect truncation too, verify this directory separately with --head.";
    }

    private static AuditSource source(String argument) {
        try {
            return AuditSource.of(argument);
        } catch (IllegalArgumentException e) {
            fail("audit-verify: invalid directory path: " + e.getMessage(), BAD_ARGUMENTS);
            throw e;
        }
    }

    private static void fail(String message, int code) {
        Program.exit(message, code);
    }
}
