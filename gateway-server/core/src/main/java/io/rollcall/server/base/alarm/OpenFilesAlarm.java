package io.rollcall.server.base.alarm;

import io.rollcall.server.base.system.OpenFiles;
import java.util.function.LongSupplier;

/**
 * Raises a single alarm when file descriptors are exhausted, however many components are affected. Clears the alarm
 * after several consecutive checks find enough free descriptors. {@link #raiseIfExhausted} is thread-safe;
 * {@link #check} must be called by a single thread.
 */
public final class OpenFilesAlarm {
    private static final Alarm.Subject SUBJECT = Alarm.Subject.of(Alarm.AlarmType.OPEN_FILES);

    /**
     * The number of file descriptors that must be free before the alarm is cleared. Without this margin, the next few
     * connections would raise the alarm again.
     */
    static final int MIN_FREE_DESCRIPTORS = 16;

    static final int CHECKS_TO_CLEAR = 3;

    private final Alarms alarms;
    private final LongSupplier open;
    private final long limit;
    private int healthyChecks;

    /**
     * @param open returns the number of open file descriptors
     * @param limit the file descriptor limit of the process
     */
    public OpenFilesAlarm(Alarms alarms, LongSupplier open, long limit) {
        this.alarms = alarms;
        this.open = open;
        this.limit = limit;
    }

    /** Raises the alarm and returns true if {@code thrown} was caused by exhausted file descriptors. */
    public static boolean raiseIfExhausted(Alarms alarms, Throwable thrown) {
        boolean isExhausted = OpenFiles.causedByExhaustion(thrown);
        if (isExhausted) {
            raise(alarms);
        }
        return isExhausted;
    }

    static void raise(Alarms alarms) {
        alarms.raise(
                SUBJECT,
                OpenFiles.EXHAUSTED_MESSAGE,
                "new connections and file reloads are delayed, but existing connections keep working",
                OpenFiles.REMEDY);
    }

    /**
     * Raises the alarm and returns true if {@code thrown} or one of its causes has a "Too many open files" message.
     *
     * <p>Use this method for exceptions of unknown origin, such as those that libraries log. {@link #raiseIfExhausted}
     * is less strict: while no file descriptor is free, it assumes that other I/O errors have the same cause. A caller
     * that logs nothing when the result is true could then lose an unrelated error.
     */
    public static boolean raiseIfReportedBy(Alarms alarms, Throwable thrown) {
        boolean isReported = OpenFiles.isReportedBy(thrown);
        if (isReported) {
            raise(alarms);
        }
        return isReported;
    }

    /**
     * Clears the alarm once several consecutive checks have found enough free file descriptors. Call this method about
     * once a second.
     */
    public void check() {
        if (!alarms.isActive(SUBJECT)) {
            healthyChecks = 0;
            return;
        }
        healthyChecks = open.getAsLong() <= limit - MIN_FREE_DESCRIPTORS ? healthyChecks + 1 : 0;
        if (healthyChecks >= CHECKS_TO_CLEAR) {
            alarms.clear(SUBJECT);
        }
    }
}
