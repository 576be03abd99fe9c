package io.rollcall.server.base.system;

/**
 * Thrown if a namespace's trust files (CA bundle, revocation list or signing keys) have an error that is serious enough
 * to prevent the gateway from starting. With less serious errors, the gateway starts but does not serve the affected
 * namespace.
 */
public final class StartRefusedException extends IllegalArgumentException {
    /** @param message a message that names the file and gives a remedy */
    public StartRefusedException(String message) {
        super(message);
    }
}
