package io.rollcall.server.access.limits;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.registry.NodeQuotas;

/** The quotas of one namespace. Sizes are in bytes, and rates are per second. {@link Setting} describes each quota. */
public record Quotas(
        NodeQuotas registry,
        int connections,
        int watchers,
        int calls,
        long callMemory,
        long bufferedBytes,
        int writeRate,
        int nodeWriteRate,
        int readRate) {

    /** Reads the quotas from a namespace's settings. */
    public static Quotas from(Settings settings) {
        return new Quotas(
                new NodeQuotas(
                        settings.get(Setting.QUOTA_NODES),
                        settings.get(Setting.QUOTA_NODE_IDS),
                        settings.get(Setting.QUOTA_METADATA)),
                settings.get(Setting.QUOTA_CONNECTIONS),
                settings.get(Setting.QUOTA_WATCHERS),
                settings.get(Setting.QUOTA_CALLS),
                settings.get(Setting.QUOTA_CALL_MEMORY),
                settings.get(Setting.QUOTA_BUFFERED_BYTES),
                settings.get(Setting.QUOTA_WRITE_RATE),
                settings.get(Setting.QUOTA_NODE_WRITE_RATE),
                settings.get(Setting.QUOTA_READ_RATE));
    }
}
