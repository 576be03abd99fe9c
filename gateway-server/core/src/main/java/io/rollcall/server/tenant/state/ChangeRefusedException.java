package io.rollcall.server.tenant.state;

/** Thrown when an administrator's change is refused. The message is a clause that explains why and what to do. */
public final class ChangeRefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final String reason;

    public ChangeRefusedException(String message) {
        this("refused", message);
    }

    /** @param reason the stable name of the refusal in the administration API */
    public ChangeRefusedException(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
