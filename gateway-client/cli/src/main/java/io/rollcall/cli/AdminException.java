package io.rollcall.cli;

/** The failure of an administration command. The message is meant for the user. */
final class AdminException extends RuntimeException {

    private final int exitCode;
    private final String reason;
    private final boolean isOutage;

    AdminException(int exitCode, String message) {
        this(exitCode, ExitCode.reason(exitCode), message);
    }

    AdminException(int exitCode, String reason, String message) {
        this(exitCode, reason, message, exitCode == ExitCode.UNREACHABLE);
    }

    private AdminException(int exitCode, String reason, String message, boolean isOutage) {
        super(message);
        this.isOutage = isOutage;
        this.reason = reason;
        this.exitCode = exitCode;
    }

    /** Returns the failure of a request that a server other than the gateway has redirected or refused. */
    static AdminException wrongServer(String message) {
        return new AdminException(ExitCode.UNREACHABLE, ExitCode.reason(ExitCode.UNREACHABLE), message, false);
    }

    /** Returns whether the gateway is unavailable, so that the same request may succeed later. */
    boolean isOutage() {
        return isOutage;
    }

    String reason() {
        return reason;
    }

    int exitCode() {
        return exitCode;
    }
}
