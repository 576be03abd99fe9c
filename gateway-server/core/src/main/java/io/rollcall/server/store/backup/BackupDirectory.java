package io.rollcall.server.store.backup;

import io.rollcall.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names and prunes the scheduled backups of one registry, such as {@code backup-2030-01-02T030405Z-REGISTRY.zip}. The
 * names sort by time.
 *
 * <p>A gateway that has lost its data starts with an empty registry, which has a new ID. Its new, empty backups must
 * not cause the old ones to be pruned, because those are needed for the restore. Each name therefore includes the
 * registry's ID, and only files with the current ID are pruned. Pruning does not check that the backups it keeps are
 * still intact.
 */
public record BackupDirectory(Path path, String registryId) {
    private static final String AUDIT_LOG = ".audit.jsonl.gz";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    public Path fileFor(Instant time) {
        return path.resolve("backup-" + TIME.format(time) + "-" + registryId + ".zip");
    }

    /** Returns the file beside a backup that holds the audit log of the same time. */
    public static Path auditLogOf(Path backup) {
        return Path.of(backup.toString().replaceFirst("\\.zip$", AUDIT_LOG));
    }

    /**
     * Renames a damaged backup, and returns its new path. Under the new name, {@link #prune} does not count it among
     * the backups to keep.
     */
    public Path setAside(Path backup) throws IOException {
        Path renamed = path.resolve(backup.getFileName() + ".damaged");
        DurableFiles.replace(backup, renamed);
        return renamed;
    }

    /**
     * Deletes the oldest backups and audit logs, and the partial files that interrupted backups have left. Files whose names have a
     * later date than {@code latest} are neither counted nor deleted. Such files can exist if the clock was once set
     * too far ahead.
     *
     * @param latest the undamaged backup that was just written
     * @param keep the number of backups that remain, including the latest one; at least 1
     * @return the deleted files
     */
    public List<Path> prune(Path latest, int keep) throws IOException {
        List<Path> obsolete = new ArrayList<>(filesBefore(latest, ".zip.unfinished"));
        obsolete.addAll(filesBefore(auditLogOf(latest), AUDIT_LOG + ".unfinished"));
        filesBefore(latest, ".zip").stream().skip(keep - 1L).forEach(obsolete::add);
        filesBefore(auditLogOf(latest), AUDIT_LOG).stream().skip(keep - 1L).forEach(obsolete::add);
        for (Path file : obsolete) {
            Files.deleteIfExists(file);
        }
        return obsolete;
    }

    /** Returns this registry's files that have the suffix and are older than {@code latest}, newest first. */
    private List<Path> filesBefore(Path latest, String suffix) throws IOException {
        Pattern name = Pattern.compile("backup-\\d{4}-\\d\\d-\\d\\dT\\d{6}Z-" + Pattern.quote(registryId + suffix));
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(
                            file -> name.matcher(file.getFileName().toString()).matches())
                    .filter(file -> file.compareTo(latest) < 0 && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }
}
