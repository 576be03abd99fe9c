package io.rollcall.server.store.audit;

import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The content of the file {@code audit.head} in the data directory, such as {@code registry.db 17:9f2c…}. The file
 * holds the number and hash of the audit log's latest checkpoint. Because the file is separate from the log's database,
 * it survives if that database is deleted or replaced by an older copy. The next startup then notices that the
 * checkpoint is missing.
 *
 * @param database the name of the database that holds the log
 * @param head the latest checkpoint
 */
record HeadFile(String database, ChainHead head) {
    /** Returns empty if the file is missing or malformed. */
    static Optional<HeadFile> read(Path dataDir) throws IOException {
        Path file = dataDir.resolve(AuditDatabase.HEAD_FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String[] words =
                Files.readString(file, StandardCharsets.ISO_8859_1).strip().split(" ", -1);
        return words.length == 2 && Set.of(SqliteStore.FILE, AuditDatabase.FILE).contains(words[0])
                ? ChainHead.parse(words[1]).map(head -> new HeadFile(words[0], head))
                : Optional.empty();
    }

    void write(Path dataDir) throws IOException {
        OwnerOnly.write(
                dataDir.resolve(AuditDatabase.HEAD_FILE),
                (database + " " + head + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
