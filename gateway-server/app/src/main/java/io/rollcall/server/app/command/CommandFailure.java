package io.rollcall.server.app.command;

import org.jspecify.annotations.Nullable;

/** Ends a subcommand with a specific exit code. The message is printed to standard error without a prefix. */
final class CommandFailure extends RuntimeException {
    private final int exitCode;

    CommandFailure(int exitCode, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }
}
