package io.rollcall.server.base.reload;

import io.rollcall.server.base.alarm.Alarm;
import java.util.Map;

/** Receives the outcome of each reload. Called on the reloader thread, and must not block. */
public interface ReloadListener {
    /**
     * Called after the changed files have been applied.
     *
     * @param hashes the SHA-256 of each file, by file name
     */
    void applied(Alarm.Subject subject, Map<String, String> hashes);

    /**
     * Called when the changed files cannot be used, so the previous content remains active. Called once for each
     * distinct reason, regardless of the number of retries.
     *
     * @param reason the error message, which names the file and contains no secret
     */
    void refused(Alarm.Subject subject, String reason);
}
