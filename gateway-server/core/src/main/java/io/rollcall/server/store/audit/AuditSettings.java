package io.rollcall.server.store.audit;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import java.time.Duration;

/**
 * The settings of the audit log.
 *
 * @param retention the age at which records are deleted
 * @param maxBytes the disk space that the records and their indexes may use
 * @param isStreamed whether committed records are also written to standard output
 */
public record AuditSettings(Duration retention, long maxBytes, boolean isStreamed) {
    public static AuditSettings from(GatewayConfig config) {
        return new AuditSettings(
                config.get(Setting.AUDIT_RETENTION),
                config.get(Setting.AUDIT_MAX_SIZE),
                config.get(Setting.AUDIT_STDOUT));
    }
}
