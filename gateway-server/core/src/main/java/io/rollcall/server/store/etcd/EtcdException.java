package io.rollcall.server.store.etcd;

import java.io.IOException;

/** A call to etcd that failed. */
public final class EtcdException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isCertain;

    /**
     * @param message a sentence for the operator
     * @param isCertain whether the call had no effect for certain; otherwise nobody knows
     */
    public EtcdException(String message, boolean isCertain, Throwable cause) {
        super(message, cause);
        this.isCertain = isCertain;
    }

    /** Returns whether the call had no effect for certain. */
    public boolean isCertain() {
        return isCertain;
    }
}
