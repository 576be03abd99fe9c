package io.rollcall.server.admin.view;

import io.rollcall.server.store.backup.BackupStamp;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The last backup that was made at this gateway.
 *
 * @param last the time of that backup, or empty if there is none
 * @param isClustered whether this gateway is part of a gateway cluster, in which another gateway may have made a newer
 *     backup
 * @param command the shell command that an administrator can schedule to back up this gateway
 */
public record BackupView(Optional<Instant> last, boolean isClustered, String command, Instant now) {
    /** The age at which a daily backup counts as missed. The alert RollcallBackupOld has the same threshold. */
    private static final Duration MAX_AGE = Duration.ofHours(36);

    /**
     * Returns the age of the last backup. Call this method only if a backup exists. An age of an hour or more is
     * rounded down to whole hours.
     */
    public Duration age() {
        Duration age = Duration.between(last.orElseThrow(), now);
        return age.truncatedTo(age.toHours() > 0 ? ChronoUnit.HOURS : ChronoUnit.SECONDS);
    }

    public boolean isUnreadable() {
        return last.filter(BackupStamp.UNREADABLE::equals).isPresent();
    }

    /**
     * Returns whether the last backup is too old. Always false in a gateway cluster, where another gateway may have
     * made a newer one.
     */
    public boolean isOverdue() {
        return !isClustered
                && last.filter(time -> time.plus(MAX_AGE).isBefore(now)).isPresent();
    }
}
