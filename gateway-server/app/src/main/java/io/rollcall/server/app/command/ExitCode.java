package io.rollcall.server.app.command;

/** The exit codes that all subcommands share. */
final class ExitCode {
    static final int OK = 0;
    static final int FAILED = 1;

    /** The arguments or the configuration are invalid. */
    static final int USAGE = 2;

    /** EX_IOERR in sysexits.h. */
    static final int WRITE_FAILED = 74;

    private ExitCode() {}
}
