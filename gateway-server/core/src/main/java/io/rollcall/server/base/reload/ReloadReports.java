package io.rollcall.server.base.reload;

import io.rollcall.server.base.alarm.Alarms;

/**
 * The destinations to which the outcome of a reload is reported.
 *
 * @param alarms the gateway's alarms. A failed reload raises an alarm, which stays active until the files can be used.
 * @param listener the listener that is notified when a reload succeeds or fails
 */
public record ReloadReports(Alarms alarms, ReloadListener listener) {}
