package io.rollcall.cli.output;

/** The failure of an administration command. The message is meant for the user. */
public final class AdminException extends RuntimeException {

    private final int exitCode;
    private final String reason;
    private final boolean isOutage;

    public AdminException(int exitCode, String message) {
        this(exitCode, ExitCode.reason(exitCode), message);
    }

    public AdminException(int exitCode, String reason, String message) {
        this(exitCode, reason, message, exitCode == ExitCode.UNREACHABLE);
    }

    private AdminException(int exitCode, String reason, String message, boolean isOutage) {
        super(message);
        this.isOutage = isOutage;
        this.reason = reason;
        this.exitCode = exitCode;
    }

    /** Returns the failure of a request that a server other than the gateway has redirected or refused. */
    public static AdminException wrongServer(String message) {
        return new AdminException(ExitCode.UNREACHABLE, ExitCode.reason(ExitCode.UNREACHABLE), message, false);
    }

    /** Returns whether the gateway is unavailable, so that the same request may succeed later. */
    public boolean isOutage() {
        return isOutage;
    }

    public String reason() {
        return reason;
    }

    public int exitCode() {
        return exitCode;
    }
}
