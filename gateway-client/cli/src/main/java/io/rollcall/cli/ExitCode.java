package io.rollcall.cli;

import io.rollcall.client.EnrollmentException;
import io.rollcall.client.GatewayException;

/** The exit codes of the command-line client. The {@code --help} output describes each code. */
final class ExitCode {
    static final int OK = 0;
    static final int REFUSED = 1;
    static final int USAGE = 2;
    static final int UNREACHABLE = 3;
    static final int CREDENTIALS = 4;
    static final int NOT_FOUND = 5;
    static final int CHECK_FAILED = 6;
    static final int SERVER_FAILED = 7;
    static final int INTERNAL_ERROR = 70;
    static final int WRITE_FAILED = 74;

    private ExitCode() {}

    /**
     * Returns the default value of the field {@code reason} for an error that is printed as JSON. The default applies
     * if the error has no reason of its own. Scripts rely on these values.
     */
    static String reason(int exitCode) {
        return switch (exitCode) {
            case USAGE -> "invalid_arguments";
            case UNREACHABLE -> "unreachable";
            case CREDENTIALS -> "invalid_credentials";
            case NOT_FOUND -> "not_found";
            case SERVER_FAILED -> "server_failed";
            case INTERNAL_ERROR -> "internal_error";
            case WRITE_FAILED -> "write_failed";
            default -> "refused";
        };
    }

    static int of(EnrollmentException failure) {
        return switch (failure.reason()) {
            case "unreachable", "unavailable", "wrong_port" -> UNREACHABLE;
            case "clock_skew" -> CREDENTIALS;
            case "directory_in_use" -> USAGE;
            case "directory_unwritable" -> WRITE_FAILED;
            case "no_free_node_id", "too_many_requests", "wrong_master_key", "malformed_request", "invalid_reply" ->
                REFUSED;
            default -> failure.isTransient() ? UNREACHABLE : CREDENTIALS;
        };
    }

    static int of(GatewayException failure) {
        return switch (failure.code()) {
            case "UNAVAILABLE" -> failure.isTransient() ? UNREACHABLE : CREDENTIALS;
            case "DEADLINE_EXCEEDED" -> UNREACHABLE;
            case "UNAUTHENTICATED" -> CREDENTIALS;
            default -> REFUSED;
        };
    }
}
