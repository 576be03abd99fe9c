package io.rollcall.server.admin.overview;

import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.GatewayView;

/**
 * The footer of the overview page. It shows the gateway's address and uptime, and the memory used by the chart history.
 */
public record Footer(GatewayView gateway, GatewayHistory history) {
    private static final int MIB = 1 << 20;

    /** Returns the maximum amount of memory that may be used to store chart history, in MiB. */
    public long maxMemoryMib() {
        return history.maxBytes() / MIB;
    }

    /** Returns the amount of memory that is used to store chart history, in MiB, rounded up. */
    public long usedMemoryMib() {
        return (history.bytes() + MIB - 1) / MIB;
    }
}
