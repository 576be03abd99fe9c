package io.rollcall.server.admin.view;

import java.util.Locale;

/** Whether a member of the gateway cluster is running. */
public enum GatewayState {
    RUNNING,
    /** The gateway shut down gracefully. */
    STOPPED,
    /** The gateway disappeared without a graceful shutdown. It may have crashed, or be cut off from the store. */
    LOST;

    /** Returns the name used in pages and in the API, such as {@code lost}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
