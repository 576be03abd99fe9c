package io.rollcall.server.base.system;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reports the file descriptor limit of the process and detects when descriptors are exhausted (EMFILE, ENFILE). */
public final class OpenFiles {
    /** The text used in alarms and error messages when the process has run out of file descriptors. */
    public static final String EXHAUSTED_MESSAGE = "too many files are open in this process";

    public static final String REMEDY =
            "raise the hard limit on open files (ulimit -Hn, LimitNOFILE), or lower max-connections";

    /**
     * The number of file descriptors reserved for purposes other than node connections. About 160 are needed for jars,
     * the store, the audit log and event loops. The rest are left for the console.
     */
    public static final int RESERVED = 500;

    private static final String MESSAGE = "Too many open files"; // the English strerror(3) text of EMFILE and ENFILE
    private static final Path DEV_NULL = Path.of("/dev/null");

    private OpenFiles() {}

    /**
     * Returns the maximum number of open files for this process (RLIMIT_NOFILE), or {@link Long#MAX_VALUE} if the
     * platform has no such limit. The JVM raises the soft limit to the hard limit at startup.
     */
    public static long limit() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /**
     * Returns the number of open file descriptors. If all descriptors are in use, they cannot be counted, and
     * {@link #limit()} is returned.
     */
    public static long count() {
        try {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                    ? system.getOpenFileDescriptorCount()
                    : 0;
        } catch (InternalError _) {
            return limit(); // Counting requires a free descriptor, so a failure suggests that all are in use.
        }
    }

    /** Returns whether {@code thrown} was caused by exhausted file descriptors. */
    public static boolean causedByExhaustion(@Nullable Throwable thrown) {
        // The message may not say "Too many open files", because it may be localized or omit the cause. So also blame
        // an I/O error on exhausted descriptors if no file can be opened right now.
        return isReportedBy(thrown) || (isFailedAccess(thrown) && areExhausted());
    }

    /** Returns whether the message of {@code thrown}, or of any of its causes, reports too many open files. */
    public static boolean isReportedBy(@Nullable Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains(MESSAGE)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isFailedAccess(@Nullable Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException) {
                return !(cause instanceof NoSuchFileException || cause instanceof AccessDeniedException);
            }
        }
        return false;
    }

    /** Returns whether descriptors are exhausted now, which is tested by opening {@code /dev/null}. */
    public static boolean areExhausted() {
        if (!Files.exists(DEV_NULL)) {
            return false;
        }
        try {
            Files.newInputStream(DEV_NULL).close();
            return false;
        } catch (IOException _) {
            return true;
        }
    }
}
