package io.rollcall.server.store.sqlite;

import io.rollcall.file.DurableFiles;
import io.rollcall.server.base.system.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sets the store and the audit log of a data directory aside, so that a restore can replace them. The files move to a
 * new subdirectory, such as {@code replaced-2030-01-02T030405.678Z}, and are never deleted. The caller must have locked
 * the data directory.
 */
public record ReplacedFiles(Path dataDir) {
    private static final String PREFIX = "replaced-";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final List<String> NAMES = Stream.concat(
                    Stream.of(SqliteStore.FILE, AuditDatabase.FILE)
                            .flatMap(name -> Stream.of(name, name + "-wal", name + "-shm", name + "-journal")),
                    Stream.of(AuditDatabase.HEAD_FILE, AuditDatabase.STREAM_POSITION_FILE))
            .toList();

    /**
     * Returns the directory with the files that a restore replaces. That is the data directory itself, unless an
     * interrupted restore has begun to move them, in which case this method moves the rest.
     */
    public Path locate() throws IOException {
        Optional<Path> begun = findBegun();
        if (begun.isPresent()) {
            moveTo(begun.get());
        }
        return begun.orElse(dataDir);
    }

    /** Marks the restore as unfinished, and moves the files. Returns their directory, or empty if there are none. */
    Optional<Path> setAside(Instant now) throws IOException {
        Optional<Path> target = findBegun();
        if (target.isEmpty() && !present().isEmpty()) {
            // The directory must exist before the mark does, because a repeated restore continues in the newest one.
            target = Optional.of(dataDir.resolve(PREFIX + TIME.format(now)).toAbsolutePath());
            OwnerOnly.createDirectory(target.get());
            DurableFiles.forceDirectory(dataDir);
            creation().beginRestore();
        }
        if (target.isPresent()) {
            moveTo(target.get());
        }
        return target;
    }

    private Optional<Path> findBegun() throws IOException {
        if (!creation().isRestoring()) {
            return Optional.empty();
        }
        try (Stream<Path> entries = Files.list(dataDir.toAbsolutePath())) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).startsWith(PREFIX))
                    .filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                    .max(Comparator.naturalOrder());
        }
    }

    private void moveTo(Path target) throws IOException {
        for (String name : present()) {
            Files.move(dataDir.resolve(name), target.resolve(name));
        }
        DurableFiles.forceDirectory(target);
        DurableFiles.forceDirectory(dataDir);
    }

    private List<String> present() {
        return NAMES.stream()
                .filter(name -> Files.exists(dataDir.resolve(name), LinkOption.NOFOLLOW_LINKS))
                .toList();
    }

    private DatabaseCreation creation() throws IOException {
        return new DatabaseCreation(DatabaseFile.in(dataDir));
    }
}
