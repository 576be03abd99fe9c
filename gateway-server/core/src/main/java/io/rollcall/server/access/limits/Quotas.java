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

    /**
     * The reference value of {@code quota-connections}. A namespace that may open this many connections has the limits
     * in the other {@code BASE_} constants: on watches, on calls, and on their memory. For any other value of
     * {@code quota-connections}, those limits are scaled in proportion.
     */
    private static final int BASE_CONNECTIONS = 10_000;

    private static final int BASE_WATCHERS = 10_000;
    private static final int BASE_CALLS = 25_000;
    private static final long BASE_CALL_MEMORY = 128L << 20;
    private static final long BASE_BUFFERED_BYTES = 64L << 20;

    /**
     * A smaller {@code quota-connections} is treated as this value when the other limits are derived from it, because
     * even a few connections can carry many streams and large replies.
     */
    private static final int FLOOR_CONNECTIONS = 1_000;

    /** Reads the quotas from a namespace's settings, and derives the limits on watches, calls and their memory. */
    public static Quotas from(Settings settings) {
        int connections = settings.get(Setting.QUOTA_CONNECTIONS);
        return new Quotas(
                new NodeQuotas(
                        settings.get(Setting.QUOTA_NODES),
                        settings.get(Setting.QUOTA_NODE_IDS),
                        settings.get(Setting.QUOTA_METADATA)),
                connections,
                Math.toIntExact(derive(BASE_WATCHERS, connections)),
                Math.toIntExact(derive(BASE_CALLS, connections)),
                derive(BASE_CALL_MEMORY, connections),
                derive(BASE_BUFFERED_BYTES, connections),
                settings.get(Setting.QUOTA_WRITE_RATE),
                settings.get(Setting.QUOTA_NODE_WRITE_RATE),
                settings.get(Setting.QUOTA_READ_RATE));
    }

    private static long derive(long base, int connections) {
        return base * Math.max(connections, FLOOR_CONNECTIONS) / BASE_CONNECTIONS;
    }
}
