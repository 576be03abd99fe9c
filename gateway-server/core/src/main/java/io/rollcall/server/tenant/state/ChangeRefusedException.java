package io.rollcall.server.tenant.state;

/** Thrown when an administrator's change is refused. The message is a clause that explains why and what to do. */
public final class ChangeRefusedException extends Exception {
    private static final long serialVersionUID = 1;

    public ChangeRefusedException(String message) {
        super(message);
    }
}
