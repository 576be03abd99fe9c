package io.rollcall.server.audit;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarm.Subject;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.alarm.OpenFilesAlarm;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Raises and clears the alarms about audit archives, each of which holds the older audit log lines of one namespace.
 * This class is not thread-safe.
 */
final class ArchiveAlarms {
    private final Alarms alarms;
    private final ArchiveFiles archiveFiles;
    private Set<Subject> overShare = Set.of();

    ArchiveAlarms(Alarms alarms, ArchiveFiles archiveFiles) {
        this.alarms = alarms;
        this.archiveFiles = archiveFiles;
    }

    /**
     * Raises a disk space alarm for each of the given archives, and clears that alarm for all other archives. The
     * alarm omits the size of a share, from which a tenant could compute the number of namespaces (I1).
     *
     * @param archives the names of the archives that exceed their share of the disk budget
     */
    void updateOverShare(List<String> archives) {
        for (String archive : archives) {
            alarms.raise(
                    subject(archive),
                    "the audit archive of " + archive + " exceeds its share of audit-max-size",
                    "this archive's oldest lines are deleted earlier than audit-retention specifies;"
                            + " other archives are not affected",
                    "raise audit-max-size, or search " + archiveFiles.archiveDirectory(archive)
                            + " for the caller that generates the most events;"
                            + " to keep the old lines, back up that directory");
        }
        Set<Subject> current = archives.stream().map(ArchiveAlarms::subject).collect(Collectors.toSet());
        overShare.stream().filter(subject -> !current.contains(subject)).forEach(alarms::clear);
        overShare = current;
    }

    private static Subject subject(String archive) {
        return archive.equals(ArchiveFiles.GATEWAY) || archive.equals(ArchiveFiles.ACCOUNTS)
                ? Subject.of(AlarmType.AUDIT_SHARE)
                : Subject.of(AlarmType.AUDIT_SHARE, new NamespaceName(archive));
    }

    void raiseBroken(String fault) {
        alarms.raise(
                Subject.of(AlarmType.AUDIT_BROKEN),
                "the audit log was modified or corrupted: " + fault,
                "the file is left unchanged and is not archived; logging continues",
                "run scripts/audit-verify, find out what modified the file, and move the file out of the audit directory");
    }

    /** Raises an alarm if archiving has failed, or clears that alarm if {@code failure} is null. */
    void updateArchiving(@Nullable IOException failure) {
        if (failure == null) {
            alarms.clear(Subject.of(AlarmType.AUDIT_ARCHIVING));
        } else if (!OpenFilesAlarm.raiseIfExhausted(
                alarms, failure)) { // running out of file descriptors has its own alarm
            alarms.raise(
                    Subject.of(AlarmType.AUDIT_ARCHIVING),
                    "rotated audit log files cannot be archived",
                    "the files are left unchanged, and old audit lines are not deleted, so disk usage grows",
                    "fix the cause of this error: " + failure);
        }
    }
}
