package io.rollcall.server.store.etcd;

import java.io.IOException;

/** Thrown when a call to etcd fails. */
public final class EtcdException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isDefinite;

    /**
     * @param message a description for the operator
     * @param isDefinite true if the call definitely had no effect, or false if its outcome is unknown
     */
    public EtcdException(String message, boolean isDefinite, Throwable cause) {
        super(message, cause);
        this.isDefinite = isDefinite;
    }

    /** Returns true if the call definitely had no effect, or false if its outcome is unknown. */
    public boolean isDefinite() {
        return isDefinite;
    }
}
