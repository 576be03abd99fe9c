package io.rollcall.text;

import java.io.CharConversionException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rule for text that people save or type; see {@code docs/reference/inputs.md}. The Python client's module
 * {@code input_text} applies the same rule.
 */
public final class InputText {
    /** Follows the name of the input in an error message. */
    public static final String NOT_UTF8 = "is not UTF-8 text";

    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private InputText() {}

    /**
     * Decodes UTF-8, and drops a leading byte order mark.
     *
     * @throws CharConversionException with the message {@link #NOT_UTF8} if the content has another encoding
     */
    public static String decode(byte[] content) throws CharConversionException {
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString();
        } catch (CharacterCodingException e) {
            throw (CharConversionException) new CharConversionException(NOT_UTF8).initCause(e);
        }
        if (text.indexOf(0) >= 0) { // UTF-16 without a byte order mark can be valid UTF-8, but no text has this code.
            throw new CharConversionException(NOT_UTF8);
        }
        return text.isEmpty() || text.charAt(0) != BYTE_ORDER_MARK ? text : text.substring(1);
    }

    /** Removes white space and byte order marks from both ends, as for a password. */
    public static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isPadding(text.charAt(start))) {
            start++;
        }
        while (start < end && isPadding(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    private static boolean isPadding(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\u0085' || c == BYTE_ORDER_MARK;
    }

    /**
     * Like {@link #trim}, but also removes one pair of quotation marks, as for a token. Programs such as
     * {@code docker run --env-file} and {@code jq} keep them as a part of the value.
     */
    public static String unquote(String text) {
        String value = trim(text);
        boolean isQuoted = value.length() >= 2
                && (value.startsWith("\"") || value.startsWith("'"))
                && value.endsWith(value.substring(0, 1));
        return isQuoted ? trim(value.substring(1, value.length() - 1)) : value;
    }

    /**
     * Returns the {@linkplain #unquote unquoted} value of an environment variable, or empty if it is blank or not set.
     *
     * @throws IllegalArgumentException as {@link #requireDecoded} does
     */
    public static Optional<String> variable(String name, @Nullable String value) {
        return Optional.ofNullable(value)
                .map(text -> unquote(requireDecoded(name, text)))
                .filter(text -> !text.isEmpty());
    }

    /**
     * Returns an argument or a variable's value, which the JVM has decoded.
     *
     * @throws IllegalArgumentException if the JVM has replaced bytes that it could not decode. The message omits the text
     */
    public static String requireDecoded(String name, String text) {
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            throw new IllegalArgumentException(
                    name + " " + NOT_UTF8 + ", or the locale does not use UTF-8; in that case, set LC_ALL=C.UTF-8");
        }
        return text;
    }

    /** Applies {@link #requireDecoded} to each argument of a program. */
    public static void requireDecoded(String[] arguments) {
        for (int i = 0; i < arguments.length; i++) {
            requireDecoded("argument " + (i + 1), arguments[i]);
        }
    }
}
