package io.rollcall.server.base.logging;

/** The gateway writes its log to standard error, so a text in the console must explain where to find it. */
public final class GatewayLog {
    /** A noun phrase that ends a sentence. */
    public static final String LOCATION = "the gateway's log outside the console, for example with"
            + " 'journalctl -u rollcall-gateway' or 'kubectl logs POD'";

    private GatewayLog() {}
}
