package io.rollcall.server.store.audit;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.file.DurableFiles;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.base.system.UserPath;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.text.Printable;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * An audit log that a command-line tool reads: a gateway's data directory, a database file, or a file that
 * {@code rollcall-gateway audit export} or {@code backup --keep} has written.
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
        checkArgument(
                Files.exists(path), "the path does not exist; pass the gateway's data directory or an exported log");
        return new AuditSource(path);
    }

    /** Passes all records to the consumer, in the order in which they were written. The gateway may be running. */
    public void forEach(TextConsumer consumer) throws IOException {
        Path file = Files.isDirectory(path) ? activeDatabase() : path;
        // Recognize a database by its file name, without opening the file. Closing any descriptor of the file would
        // release the POSIX locks that SQLite holds on it in this process.
        if (String.valueOf(file.getFileName()).endsWith(".db")) {
            try (AuditReader reader = new AuditReader(file)) {
                reader.forEachAfter(Long.MIN_VALUE, row -> consumer.accept(row.text()));
            }
            return;
        }
        try (InputStream stored = Files.newInputStream(file);
                InputStream text = file.toString().endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
            ExportedLines.forEach(text, file, consumer);
        }
    }

    /**
     * Returns whether the gateway that last used the directory kept its audit log in a separate database. Gateways do
     * that with every store except SQLite.
     */
    public static boolean isSeparateIn(Path dataDir) throws IOException {
        return HeadFile.read(dataDir)
                .filter(head -> head.database().equals(AuditDatabase.FILE))
                .isPresent();
    }

    /** Returns whether this is a data directory that has an audit log. */
    public boolean hasDatabase() {
        return Files.exists(path.resolve(AuditDatabase.FILE)) || Files.exists(path.resolve(SqliteStore.FILE));
    }

    /**
     * Returns the database in the data directory to which the gateway last wrote its audit log. The directory has two
     * databases if the gateway was switched between SQLite and another store.
     */
    private Path activeDatabase() throws IOException {
        Optional<HeadFile> head = HeadFile.read(path);
        String fallback = Files.exists(path.resolve(AuditDatabase.FILE)) ? AuditDatabase.FILE : SqliteStore.FILE;
        Path database = path.resolve(head.map(HeadFile::database).orElse(fallback));
        if (!Files.exists(database)) {
            throw new IOException(database + " does not exist; pass the gateway's data directory");
        }
        return database;
    }

    /**
     * Writes the original text of the matching audit records, in order. A damaged record that cannot be parsed has no
     * known time or hash chain. If {@code chain} is empty, damaged records are exported regardless of {@code start}, so
     * that the export does not hide the damage.
     *
     * @param chain the namespace or other chain to export, or empty for all
     * @param start the time of the oldest records to export
     */
    public void export(String chain, Instant start, OutputStream out) throws IOException {
        forEach(text -> {
            boolean matches = AuditRecord.parse(text)
                    .map(record -> (chain.isEmpty() || record.chain().equals(chain)) && !record.isBefore(start))
                    .orElse(chain.isEmpty());
            if (matches) {
                out.write((Printable.line(text) + "\n").getBytes(StandardCharsets.UTF_8));
            }
        });
        out.flush();
    }

    /** Atomically and durably writes the whole log to a file that only its owner can read, compressed with gzip. */
    public void exportCompressed(Path file) throws IOException {
        Path unfinished = Path.of(file + ".unfinished");
        try {
            OwnerOnly.createFile(unfinished);
            try (OutputStream out = new BufferedOutputStream(new GZIPOutputStream(Files.newOutputStream(unfinished)))) {
                export("", Instant.EPOCH, out);
            }
            DurableFiles.force(unfinished);
            DurableFiles.replace(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /**
     * Verifies the audit log's hash chains. Returns a description of the first fault, or empty if the log is intact.
     *
     * @param head the number and hash of a checkpoint record that the log must contain, or null to skip that check
     * @param report if the log is intact, receives a summary of what was verified, line by line
     * @throws IOException if the log cannot be read
     */
    public Optional<String> verify(@Nullable ChainHead head, Consumer<String> report) throws IOException {
        ChainVerifier verifier = new ChainVerifier(head);
        forEach(verifier::accept);
        Optional<String> fault = verifier.fault();
        if (fault.isPresent()) {
            return Optional.of("Audit log verification failed: " + path + ": " + fault.get());
        }
        verifier.summaries().forEach(report);
        report.accept(String.format(
                Locale.ROOT,
                "Verified %s: %,d %s, head %s",
                path,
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
