package io.rollcall.server.store.sqlite;

import io.rollcall.server.store.DataDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects that a database is missing from a data directory that has been used (D3). A new registry would let clusters
 * bootstrap again, and a new console database would unblock certificates and create another administrator.
 */
public final class LostDatabases {
    private LostDatabases() {}

    /**
     * Must be called before the audit log is opened, because the audit log shows that the directory has been used.
     *
     * @param hasRegistry whether the registry is stored in the directory, rather than in memory
     * @param generatesMetricsToken false if the token is configured, so that its file is absent from a used directory
     * @throws IOException if a database has been lost; the message explains what to do
     */
    public static void requireNone(Path directory, boolean hasRegistry, boolean generatesMetricsToken)
            throws IOException {
        boolean hasAuditLog = Files.exists(directory.resolve(AuditDatabase.HEAD_FILE))
                || Files.exists(directory.resolve(AuditDatabase.FILE))
                || hasAuditFiles(directory.resolve("audit"));
        if (hasRegistry) {
            SqliteStore.requireNotLost(directory, hasAuditLog);
        }
        // Neither file is sufficient evidence. Builds without a console also wrote an audit log, and an operator
        // may put the console's metrics token into a new directory.
        boolean hasMetricsToken =
                !generatesMetricsToken || Files.exists(directory.resolve(DataDirectory.METRICS_TOKEN_FILE));
        SqliteConsoleStore.requireNotLost(directory, hasAuditLog && hasMetricsToken);
    }

    /** Returns whether an earlier version has left its audit log, which consisted of files. */
    private static boolean hasAuditFiles(Path auditDirectory) throws IOException {
        if (!Files.isDirectory(auditDirectory) || !Files.isReadable(auditDirectory)) {
            return Files.exists(auditDirectory);
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(auditDirectory, "audit-*")) {
            return files.iterator().hasNext();
        }
    }
}
