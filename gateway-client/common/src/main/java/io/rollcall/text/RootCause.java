package io.rollcall.text;

import java.util.Objects;
import java.util.stream.Stream;

/** Describes an unexpected exception for a message that has no stack trace. */
public final class RootCause {
    /** Limits the search, because a chain of causes can be circular. */
    private static final int MAX_DEPTH = 8;

    private RootCause() {}

    /**
     * Returns the exception, its innermost cause if it has one, and the place where that cause was thrown. The outer
     * exception alone often says nothing; an {@link ExceptionInInitializerError}, for example, has no message.
     */
    public static String describe(Throwable thrown) {
        Throwable root = Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(MAX_DEPTH + 1)
                .reduce(thrown, (_, inner) -> inner);
        StackTraceElement[] trace = root.getStackTrace();
        return thrown
                + (Objects.equals(root, thrown) ? "" : ", caused by " + root)
                + (trace.length == 0 ? "" : " at " + trace[0]);
    }
}
