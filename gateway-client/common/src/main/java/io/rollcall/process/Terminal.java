package io.rollcall.process;

import java.io.Console;

/** Decides whether a program's output may use color. */
public final class Terminal {
    private Terminal() {}

    /**
     * Returns whether standard input and output are a terminal, unless {@code TERM} is {@code dumb}, or
     * {@code NO_COLOR} is set and not empty (https://no-color.org).
     */
    public static boolean allowsColor() {
        return System.getenv().getOrDefault("NO_COLOR", "").isEmpty()
                && !"dumb".equals(System.getenv("TERM"))
                && isTerminal();
    }

    @SuppressWarnings("SystemConsoleNull")
    private static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }
}
