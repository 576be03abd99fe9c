package io.rollcall.server.store.audit;

import io.rollcall.server.base.system.UserPath;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An audit log that a command-line tool reads: a gateway's data directory, a database file, or a file that
 * {@code rollcall-gateway audit export} has written.
 *
 * @param path the directory or file
 */
public record AuditSource(Path path) {
    /** Receives the JSON text of each record. */
    public interface TextConsumer {
        void accept(String text) throws IOException;
    }

    /**
     * Parses a command-line argument.
     *
     * @throws IllegalArgumentException if the path is invalid or does not exist
     */
    public static AuditSource of(String argument) {
        Path path = UserPath.of(argument);
        if (!Files.exists(path)) {
            throw new IllegalArgumentException(
                    "the path does not exist; pass the gateway's data directory or an exported log");
        }
        return new AuditSource(path);
    }

    /** Passes all records to the consumer, in the order in which they were written. The gateway may be running. */
    public void forEach(TextConsumer consumer) throws IOException {
        Path file = Files.isDirectory(path) ? activeDatabase() : path;
        // Do not read the file to find its type. Closing it would release the locks that SQLite holds in this process.
        if (String.valueOf(file.getFileName()).endsWith(".db")) {
            try (AuditReader reader = new AuditReader(file)) {
                reader.forEachAfter(Long.MIN_VALUE, row -> consumer.accept(row.text()));
            }
            return;
        }
        try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                consumer.accept(line);
            }
        }
    }

    /** Returns whether the directory's last gateway kept its log outside the registry, as all stores but SQLite do. */
    public static boolean isSeparateIn(Path dataDir) throws IOException {
        return HeadFile.read(dataDir)
                .filter(head -> head.database().equals(AuditDatabase.FILE))
                .isPresent();
    }

    /** Returns the database that the gateway wrote to last. A directory has two if its store was changed. */
    private Path activeDatabase() throws IOException {
        Optional<HeadFile> head = HeadFile.read(path);
        String fallback = Files.exists(path.resolve(AuditDatabase.FILE)) ? AuditDatabase.FILE : SqliteStore.FILE;
        Path database = path.resolve(head.map(HeadFile::database).orElse(fallback));
        if (!Files.exists(database)) {
            throw new IOException(database + " does not exist; pass the gateway's data directory");
        }
        return database;
    }
}
