package io.rollcall.server.base.logging;

/**
 * Text for console messages that refer to the gateway's log. The log goes to standard error and cannot be read in the
 * console, so these messages must explain where to find it.
 */
public final class GatewayLog {
    /** Describes where to find the log. Use it at the end of a sentence, as in {@code "read " + LOCATION}. */
    public static final String LOCATION = "the gateway's log outside the console, for example with"
            + " 'journalctl -u rollcall-gateway' or 'kubectl logs POD'";

    private GatewayLog() {}
}
