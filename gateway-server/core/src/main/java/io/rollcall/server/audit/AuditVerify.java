package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.server.ops.system.UserPath;
import io.rollcall.server.ops.watchdog.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies that the audit log has not been modified. This is the main class of {@code scripts/audit-verify}. */
public final class AuditVerify {
    private static final int VERIFICATION_FAILED = 1;
    private static final int BAD_ARGUMENTS = 2;
    private static final int NOT_CHECKED = 3;
    private static final String FAILURE_PREFIX = "Audit log verification failed: ";
    private static final long RETRY_DELAY_MILLIS = 1_000;
    private static final int MAX_ATTEMPTS = 5;
    private static final ObjectMapper JSON = new ObjectMapper();

    private AuditVerify() {}

    /**
     * @param arguments the value of {@code --head}, the comma-separated values of {@code --without}, and
     *     one or more audit or data directories. The
     *     {@code --head} value is the number and hash of a line that the log must contain, or an empty string if the
     *     option was not given. If there are several directories, they must belong to members of the same gateway
     *     cluster.
     */
    public static void main(String[] arguments) {
        Program.run("audit-verify: ", NOT_CHECKED, () -> run(arguments));
    }

    private static void run(String[] arguments) throws IOException, InterruptedException {
        ChainHead head = ChainHead.parse(arguments[0]).orElse(null);
        if (head == null && !arguments[0].isEmpty()) {
            fail(
                    "audit-verify: " + arguments[0] + " is not a valid value for --head"
                            + " (expected: a line number, a colon and a hash of 64 hex digits)",
                    BAD_ARGUMENTS);
        }
        List<Path> directories =
                Arrays.stream(arguments).skip(2).map(AuditVerify::directory).toList();
        CrossLogVerifier shared = new CrossLogVerifier();
        List<Path> distinct = directories.stream().distinct().toList();
        for (Path directory : distinct) {
            try {
                verify(directory, head, reader(shared, directory));
            } catch (IOException e) {
                fail("audit-verify: " + directory + " cannot be read (" + e + ")", NOT_CHECKED);
            }
            System.out.println(successMessage(head != null, directories.size()));
        }
        if (directories.size() == 1) {
            ClusterVerification.notesOnSingleLog(shared).forEach(System.out::println);
            return;
        }
        ClusterVerification.Logs again = verifier -> {
            for (Path directory : distinct) {
                verifyOnce(new ChainVerifier(directory, null, reader(verifier, directory)));
            }
        };
        ClusterVerification result =
                ClusterVerification.of(shared, again, Set.copyOf(List.of(arguments[1].split(","))));
        if (!result.isOk()) {
            fail(result.message(), VERIFICATION_FAILED);
        }
        System.out.println(result.message());
    }

    private static LineReader.LineConsumer reader(CrossLogVerifier verifier, Path directory) {
        return (seq, text) -> verifier.read(directory.toString(), "", seq, JSON.readTree(text));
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

    private static Path directory(String text) {
        Path given = path(text);
        Path inside = given.resolve(AuditFiles.DIRECTORY);
        Path directory = Files.isDirectory(inside) ? inside : given;
        if (!Files.isDirectory(directory)) {
            fail(
                    "audit-verify: " + given
                            + " is not a directory; pass the gateway's data directory or its audit directory",
                    BAD_ARGUMENTS);
        }
        return directory;
    }

    private static Path path(String text) {
        try {
            return UserPath.of(text);
        } catch (IllegalArgumentException e) {
            fail("audit-verify: invalid directory path: " + e.getMessage(), BAD_ARGUMENTS);
            throw e;
        }
    }

    /**
     * Verifies one audit log and prints its statistics, or exits if the log is invalid. A failed verification is
     * retried a few times, because a running gateway can make the log appear invalid for a moment. This happens while
     * the gateway writes a line, archives a file or deletes an old file.
     */
    private static void verify(Path directory, @Nullable ChainHead head, LineReader.LineConsumer consumer)
            throws IOException, InterruptedException {
        ChainVerifier verifier = new ChainVerifier(directory, head, consumer);
        Optional<ChainFault> fault = verifyOnce(verifier);
        for (int attempt = 1; attempt < MAX_ATTEMPTS && fault.isPresent(); attempt++) {
            Thread.sleep(RETRY_DELAY_MILLIS);
            verifier = new ChainVerifier(directory, head, consumer);
            fault = verifyOnce(verifier);
        }
        fault.ifPresent(found -> fail(FAILURE_PREFIX + found, VERIFICATION_FAILED));
        for (ArchiveVerifier.Summary archive : verifier.archives()) {
            System.out.printf(
                    Locale.ROOT,
                    "Archive %s starts at line %d (%s) and has %,d lines%s%n",
                    archive.archive(),
                    archive.firstLine(),
                    archive.since(),
                    archive.lines(),
                    archive.deletedUpTo() == 0
                            ? ""
                            : "; the retention policy deleted this archive's lines up to line " + archive.deletedUpTo()
                                    + ", as recorded in the log");
        }
        System.out.printf(
                Locale.ROOT, "Verified %s: %,d lines, head %s%n", directory, verifier.lines(), verifier.head());
    }

    private static Optional<ChainFault> verifyOnce(ChainVerifier verifier) throws IOException {
        try {
            return verifier.verify();
        } catch (NoSuchFileException e) {
            return Optional.of(new ChainFault(String.valueOf(e.getFile()), "the file disappeared during verification"));
        }
    }

    private static void fail(String message, int code) {
        Program.exit(message, code);
    }
}
