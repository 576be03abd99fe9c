package io.rollcall.cli;

/** The failure of an administration command. The message is meant for the user. */
final class AdminException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitCode;

    AdminException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }
}
