package io.rollcall.server.identity;

/**
 * Quotes untrusted values for use in messages. Long values are truncated, and any character that could mislead a
 * terminal, a log parser or a reader is replaced with a question mark.
 */
public final class Quoted {
    static final int MAX_LENGTH = 100;

    private Quoted() {}

    static String of(String value) {
        return "'" + sanitize(value, MAX_LENGTH) + "'";
    }

    /** Returns the sanitized value without quotation marks, truncated to the given number of code points. */
    public static String sanitize(String value, int maxLength) {
        StringBuilder text = new StringBuilder();
        value.codePoints().limit(maxLength).map(c -> isPrintable(c) ? c : '?').forEach(text::appendCodePoint);
        if (value.codePointCount(0, value.length()) > maxLength) {
            text.append('…');
        }
        return text.toString();
    }

    private static boolean isPrintable(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT, // includes the characters that change the text direction
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
