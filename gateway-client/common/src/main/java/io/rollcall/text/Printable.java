package io.rollcall.text;

import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Replaces each character that could mislead a terminal, a log parser or a reader with a question mark. These are the
 * control characters (C0, C1 and DEL), line and paragraph separators, and the characters that reorder or hide text, such
 * as bidirectional overrides. Joiners and directional marks stay, because many scripts and emoji need them.
 */
public final class Printable {
    /** The maximum length of a node's message, in code points. */
    public static final int MAX_MESSAGE_LENGTH = 200;

    private static final Pattern QUOTATION_MARKS = Pattern.compile("['\"`\\p{Pi}\\p{Pf}„″‶ʺ˝ˮ〃〝〞〟＂❝❞]+");

    private Printable() {}

    /**
     * Encloses untrusted text from a node in double quotes. Long text is truncated. Quotation marks within the text
     * become apostrophes, so that the text cannot appear to end the quotation early.
     */
    public static String quotation(String text) {
        return '"' + QUOTATION_MARKS.matcher(line(text, MAX_MESSAGE_LENGTH)).replaceAll("'") + '"';
    }

    /** Returns the text as one printable line. */
    public static String line(String text) {
        return retain(text, Printable::isPrintable);
    }

    /** Like {@link #line(String)}, but truncates the text to {@code maxLength} code points and an ellipsis. */
    public static String line(String text, int maxLength) {
        boolean isTooLong = text.length() > maxLength && text.codePointCount(0, text.length()) > maxLength;
        return line(isTooLong ? text.substring(0, text.offsetByCodePoints(0, maxLength)) + "…" : text);
    }

    /** Like {@link #line(String)}, but keeps line feeds and tabs, for text such as a stack trace. */
    public static String lines(String text) {
        return retain(text, c -> c == '\n' || c == '\t' || isPrintable(c));
    }

    private static String retain(String text, IntPredicate isAllowed) {
        if (isPrintableAscii(text)) {
            return text;
        }
        StringBuilder result = new StringBuilder(text.length());
        text.codePoints().forEach(c -> result.appendCodePoint(isAllowed.test(c) ? c : '?'));
        return result.toString();
    }

    /**
     * Returns whether the text consists only of printable ASCII. This fast path allocates no memory, which matters
     * because every field of every audit event passes through this class.
     */
    private static boolean isPrintableAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /** The result does not depend on the JDK's version of Unicode, so it is the same in all programs. */
    public static boolean isPrintable(int codePoint) {
        return !Character.isISOControl(codePoint)
                && !(codePoint >= 0x2028 && codePoint <= 0x202E) // separators, embeddings and overrides
                && !(codePoint >= 0x2066 && codePoint <= 0x206F) // isolates, and deprecated controls
                && !(codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)
                && !(codePoint >= 0xFFF9 && codePoint <= 0xFFFB) // annotations
                && codePoint != 0xFEFF; // a byte order mark
    }
}
