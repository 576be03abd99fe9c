package io.rollcall.protocol;

import io.rollcall.text.Printable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The protocol's fixed limits on the text that a node sends. The gateway enforces them. The client also checks them, as
 * soon as the application describes its node. Error messages never quote the text, which may be malicious.
 *
 * @param refusal creates the exception that a failed check throws, from a message that names the field
 */
public record FieldRules(Function<String, RuntimeException> refusal) {
    public static final int MAX_CAPABILITIES = 64;
    public static final int MAX_METADATA_BYTES = 16 << 10;
    private static final int MAX_METADATA_ENTRIES = 64;
    private static final int MAX_NAME_LENGTH = 128;
    private static final int MAX_METADATA_VALUE_LENGTH = 1024;
    private static final Pattern RUN = Pattern.compile("[A-Za-z0-9.,:=+_/@-]+");

    /** Checks the number, the lengths and the characters of a node's capabilities and metadata. */
    public void checkDetails(List<String> capabilities, Map<String, String> metadata) {
        atMost("capabilities", capabilities.size(), MAX_CAPABILITIES, "entries");
        capabilities.forEach(capability -> checkText("capabilities", capability, 1, MAX_NAME_LENGTH));
        atMost("metadata", metadata.size(), MAX_METADATA_ENTRIES, "entries");
        int bytes = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            checkText("metadata keys", entry.getKey(), 1, MAX_NAME_LENGTH);
            checkText("metadata values", entry.getValue(), 0, MAX_METADATA_VALUE_LENGTH);
            bytes += (entry.getKey() + entry.getValue()).getBytes(StandardCharsets.UTF_8).length;
        }
        atMost("metadata", bytes, MAX_METADATA_BYTES, "bytes in total");
    }

    /**
     * Checks the name of a run (one repetition of an experiment). The gateway includes the name in the troubleshooting
     * advice that it shows to operators. Spaces are therefore refused, because a node could otherwise choose a name
     * that reads like a part of that advice.
     */
    public void checkRun(String run) {
        checkText("run", run, 1, MAX_NAME_LENGTH);
        if (!RUN.matcher(run).matches()) {
            throw refusal.apply("run: invalid character (expected: ASCII letters, digits or any of .,:=+-_/@)");
        }
    }

    /**
     * Checks that a field's {@code count} does not exceed {@code max}.
     *
     * @param unit what is counted, as a plural noun for the error message, such as "entries"
     */
    public void atMost(String field, int count, int max, String unit) {
        if (count > max) {
            throw refusal.apply(field + ": " + count + " " + unit + " (expected: at most " + max + ")");
        }
    }

    /** Checks that the text is printable, and has {@code min} to {@code max} UTF-16 code units. */
    public void checkText(String field, String text, int min, int max) {
        if (text.length() < min || text.length() > max) {
            throw refusal.apply(field + ": " + text.length() + " characters (expected: " + min + " to " + max + ")");
        }
        if (!text.codePoints().allMatch(Printable::isPrintable)) {
            throw refusal.apply(
                    field
                            + ": contains a non-printable character (expected: no control characters or bidirectional overrides)");
        }
    }
}
