package io.rollcall.cli;

/** The failure of an administration command. The message is meant for the user. */
final class AdminException extends RuntimeException {

    private final int exitCode;
    private final String reason;

    AdminException(int exitCode, String message) {
        this(exitCode, ExitCode.reason(exitCode), message);
    }

    AdminException(int exitCode, String reason, String message) {
        super(message);
        this.reason = reason;
        this.exitCode = exitCode;
    }

    String reason() {
        return reason;
    }

    int exitCode() {
        return exitCode;
    }
}
