package io.rollcall.server.admin.view;

import java.time.Duration;

/**
 * Gateway-wide measurements of the last hour, for the console's charts. This history is kept in memory and lost on
 * restart.
 *
 * @param interval the time between two samples
 * @param latencyMicros the 99th percentile of call latency in each interval, in microseconds; -1 if there was no call
 * @param bytes the memory used by the history
 * @param maxBytes the memory limit for the history
 * @param excludedNamespaces the number of namespaces that have no history because the memory limit was reached
 */
public record GatewayHistory(
        Duration interval, Samples latencyMicros, long bytes, long maxBytes, int excludedNamespaces) {}
