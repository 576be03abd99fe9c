package io.rollcall.server.store.backup;

import io.rollcall.file.RootGuard;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.base.system.SmallFile;
import io.rollcall.server.store.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * The file in the data directory that holds the time of the last backup. A backup that contains a damaged record does
 * not count. The backup command writes the file, and the gateway reads it to report the backup's age. The time is not
 * kept in the store, because the backup command never writes to the store. Thread-safe.
 */
public record BackupStamp(Path dataDir) {
    /**
     * The time that is reported if the file cannot be read. It is far in the past, so the alert about old backups
     * fires. Treating the file as missing would silence that alert.
     */
    public static final Instant UNREADABLE = Instant.EPOCH;

    private Path file() {
        return dataDir.resolve("last-backup");
    }

    /** Returns the time of the last backup, or empty if the file does not exist. Reads the disk on each call. */
    public Optional<Instant> read() {
        if (Files.notExists(file())) {
            return Optional.empty();
        }
        try {
            return Optional.of(Instant.parse(new String(SmallFile.bytes(file()), StandardCharsets.UTF_8).strip()));
        } catch (IOException | DateTimeParseException unreadable) {
            return Optional.of(UNREADABLE);
        }
    }

    /**
     * Records the time of the last backup, by replacing the file atomically.
     *
     * @throws IOException if the directory is missing or read-only, or if root would write to another user's directory
     * @throws io.rollcall.file.OtherUserException if root would follow a path that another user controls
     */
    public void write(Instant time) throws IOException {
        DataDirectory.requireNotRootForOtherUser(dataDir);
        RootGuard.check(dataDir);
        OwnerOnly.write(file(), (time + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
