package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses byte sizes such as {@code 512B}, {@code 64KiB}, {@code 16MiB} and {@code 2GiB}. The suffixes {@code Ki},
 * {@code Mi} and {@code Gi} of Kubernetes mean the same. Units such as {@code MB} are refused, because some programs
 * read them as powers of 1000 and others as powers of 1024.
 */
final class Sizes {
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,9})(B|[KMG]iB?)");
    private static final Map<String, Long> BYTES = Map.of("B", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30);

    private Sizes() {}

    /** @throws IllegalArgumentException if the text is not a size; the message describes the expected format */
    static long parse(String text) {
        Matcher matcher = FORMAT.matcher(text);
        checkArgument(matcher.matches(), "expected a size such as 64KiB or 16MiB");
        String unit = matcher.group(2);
        return Long.parseLong(matcher.group(1)) * BYTES.getOrDefault(unit.endsWith("B") ? unit : unit + "B", 1L);
    }

    /** Formats a size in the largest unit that gives a whole number. */
    static String format(long bytes) {
        return BYTES.entrySet().stream()
                .filter(unit -> bytes > 0 && bytes % unit.getValue() == 0)
                .max(Map.Entry.comparingByValue())
                .map(unit -> bytes / unit.getValue() + unit.getKey())
                .orElse("0B");
    }
}
