/**
 * Alarms, which report persistent problems that need an operator's attention, such as invalid files, an expired
 * certificate, too many open files or two machines with the same identity. Alarms appear in the log, the console and
 * the metrics.
 */
@NullMarked
package io.rollcall.server.base.alarm;

import org.jspecify.annotations.NullMarked;
