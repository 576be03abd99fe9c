package io.rollcall.process;

import java.io.Console;

/** Decides whether a program's output may use color. */
public final class Terminal {
    private static final int FIRST_JAVA_WITH_IS_TERMINAL = 22;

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
        if (console == null || Runtime.version().feature() < FIRST_JAVA_WITH_IS_TERMINAL) {
            return console != null;
        }
        // These versions of Java may return a console even if the output is redirected.
        try {
            return (Boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Java lacks Console.isTerminal", e);
        }
    }
}
