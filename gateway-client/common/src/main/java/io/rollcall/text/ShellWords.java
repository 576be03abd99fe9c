package io.rollcall.text;

import java.nio.file.Path;

/** Formats the words of a command that a user will paste into a POSIX shell. */
public final class ShellWords {
    private ShellWords() {}

    public static String quote(Path path) {
        return quote(path.toString());
    }

    /** Returns the word unchanged if a shell would read it literally, and otherwise in single quotes. */
    public static String quote(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
