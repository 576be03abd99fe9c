package io.rollcall.cli.output;

import io.rollcall.client.EnrollmentException;
import io.rollcall.client.GatewayException;

/** The exit codes of the command-line client. The {@code --help} output describes each code. */
public final class ExitCode {
    public static final int OK = 0;
    public static final int REFUSED = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 3;
    public static final int CREDENTIALS = 4;
    public static final int NOT_FOUND = 5;
    public static final int CHECK_FAILED = 6;
    public static final int SERVER_FAILED = 7;
    public static final int INTERNAL_ERROR = 70;
    public static final int WRITE_FAILED = 74;

    private ExitCode() {}

    /**
     * Returns the default value of the field {@code reason} for an error that is printed as JSON. The default applies
     * if the error has no reason of its own. Scripts rely on these values.
     */
    public static String reason(int exitCode) {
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

    public static int of(EnrollmentException failure) {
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

    public static int of(GatewayException failure) {
        return switch (failure.code()) {
            case "UNAVAILABLE" -> failure.isTransient() ? UNREACHABLE : CREDENTIALS;
            case "DEADLINE_EXCEEDED" -> UNREACHABLE;
            case "UNAUTHENTICATED" -> CREDENTIALS;
            default -> REFUSED;
        };
    }
}
