package io.rollcall.server.audit;

import java.time.Duration;

/**
 * The settings of the audit log.
 *
 * @param retention the age at which records are deleted
 * @param maxBytes the disk space that the records and their indexes may use
 * @param isStreamed whether committed records are also written to standard output
 */
public record AuditSettings(Duration retention, long maxBytes, boolean isStreamed) {}
