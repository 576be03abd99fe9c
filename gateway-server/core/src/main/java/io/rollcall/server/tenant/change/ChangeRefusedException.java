package io.rollcall.server.tenant.change;

/** Thrown when an administrator's change is refused. The message is shown to the user. */
public final class ChangeRefusedException extends Exception {
    /** The reason of a refusal because the object to change does not exist. */
    public static final String NOT_FOUND = "not_found";

    /** The reason of a change that was not confirmed in time, and may still take effect. */
    public static final String OUTCOME_UNKNOWN = "outcome_unknown";

    private final String reason;

    public ChangeRefusedException(String cause) {
        this("refused", cause);
    }

    /**
     * Creates a refusal whose message states that nothing was changed.
     *
     * @param reason the stable name of the refusal in the administration API
     * @param cause a clause that explains why and what to do, whose final period is optional
     */
    public ChangeRefusedException(String reason, String cause) {
        this(reason, "Nothing was changed: ", cause.endsWith(".") ? cause : cause + ".");
    }

    private ChangeRefusedException(String reason, String prefix, String text) {
        super(prefix + text);
        this.reason = reason;
    }

    /**
     * Returns a refusal with exactly this message, without the usual prefix "Nothing was changed". Use it if part of
     * the change may have taken effect.
     */
    public static ChangeRefusedException withMessage(String reason, String message) {
        return new ChangeRefusedException(reason, "", message);
    }

    public String reason() {
        return reason;
    }
}
