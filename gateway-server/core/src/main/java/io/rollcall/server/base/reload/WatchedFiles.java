package io.rollcall.server.base.reload;

import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.OpenFilesAlarm;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.logging.GatewayLog;
import io.rollcall.server.base.system.StartRefusedException;
import io.rollcall.server.base.threads.CatchAll;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group of files that is reloaded atomically. If the changed files cannot be used, the previous content remains
 * active and an alarm gives the reason (I3). A failed reload is retried at every periodic check even if the files have
 * not changed again, because the cause may be temporary or unrelated to the files' content.
 *
 * <p>Used by one thread at a time.
 */
public final class WatchedFiles {
    private static final Logger log = LoggerFactory.getLogger(WatchedFiles.class);

    private final FileWatch watch;
    private final ReloadReports reports;
    private final Alarm.Subject subject;
    private final Supplier<AlarmText> alarmText;
    private final Loader loader;
    private boolean isPending;

    /**
     * The text of the alarm that is raised when a reload fails. Every alarm also suggests a remedy, which in this case
     * is taken from the error message of the failed reload.
     */
    public record AlarmText(String problem, String consequence) {}

    /** The result of a reload. */
    public enum Outcome {
        APPLIED,
        /** Nothing was applied, because the content of the files is already active. */
        UNCHANGED,
        /** The content cannot be applied yet. The reload is retried at the next check, and no alarm is raised. */
        RETRY
    }

    /** Loads the files and activates their content. */
    @FunctionalInterface
    public interface Loader {
        /**
         * Loads and applies the files atomically.
         *
         * @throws IOException if the files cannot be used. IllegalArgumentException and ConfigException are treated the
         *     same way. The message must name the file and give a remedy.
         */
        Outcome load() throws IOException;
    }

    private enum Trigger {
        START,
        CHANGE,
        SIGHUP
    }

    /**
     * @param subject identifies the alarm to raise if a reload fails
     * @param alarmText supplies the text of that alarm each time it is raised
     */
    public WatchedFiles(
            FileWatch watch,
            ReloadReports reports,
            Alarm.Subject subject,
            Supplier<AlarmText> alarmText,
            Loader loader) {
        this.watch = watch;
        this.reports = reports;
        this.subject = subject;
        this.alarmText = alarmText;
        this.loader = loader;
    }

    /**
     * Loads the files for the first time, before periodic checks start. If the files cannot be used, an alarm is
     * raised, just as for a failed reload.
     *
     * @throws StartRefusedException if the files have an error that must prevent startup
     */
    public void loadInitially() {
        load(Trigger.START);
    }

    public boolean isPending() {
        return isPending;
    }

    /** Makes the next check reload the files even if they have not changed. */
    public void requestReload() {
        isPending = true;
    }

    /** Reloads the files if they changed or a reload is still pending. */
    void check() {
        boolean isDue = watch.isDue();
        if (isDue || (isPending && !watch.isChanging())) {
            load(Trigger.CHANGE);
        }
    }

    /** Reloads the files immediately, whether or not they have changed. */
    void reloadNow() {
        watch.isDue();
        load(Trigger.SIGHUP);
    }

    private void load(Trigger trigger) {
        watch.loaded();
        isPending = true;
        CatchAll.failureOf(() -> apply(trigger)).ifPresent(failure -> reportFailure(failure, trigger));
    }

    private void apply(Trigger trigger) throws IOException {
        Outcome outcome = loader.load();
        if (outcome != Outcome.RETRY) {
            isPending = false;
            reportSuccess(outcome, trigger);
        }
    }

    private void reportFailure(Throwable e, Trigger trigger) {
        if (e instanceof StartRefusedException refused) {
            if (trigger == Trigger.START) {
                throw refused;
            }
            refuse(String.valueOf(e.getMessage()));
        } else if (e instanceof IOException || e instanceof IllegalArgumentException || e instanceof ConfigException) {
            // If the process has run out of file descriptors, raise a separate alarm instead of reporting a problem
            // with these files.
            if (!OpenFilesAlarm.raiseIfExhausted(reports.alarms(), e)) {
                refuse(String.valueOf(e.getMessage()));
            }
        } else {
            log.atError()
                    .addKeyValue("namespace", subject.namespace().orElse(null))
                    .setCause(e)
                    .log("unexpected error while reloading {}", subject);
            refuse("internal error (" + e.getClass().getSimpleName() + "); read " + GatewayLog.LOCATION);
        }
    }

    private void reportSuccess(Outcome outcome, Trigger trigger) {
        boolean hasRecovered = reports.alarms().clear(subject);
        boolean isChanged = outcome == Outcome.APPLIED && trigger != Trigger.START;
        if (isChanged || hasRecovered || trigger == Trigger.SIGHUP) {
            reports.listener().applied(subject, watch.hashes());
        }
    }

    private void refuse(String reason) {
        AlarmText text = alarmText.get();
        if (reports.alarms().raise(subject, text.problem, text.consequence, reason)) {
            reports.listener().refused(subject, reason);
        }
    }

    /** Clears the alarm for these files. Call this method when the files are no longer used. */
    public void clearAlarm() {
        reports.alarms().clear(subject);
    }
}
