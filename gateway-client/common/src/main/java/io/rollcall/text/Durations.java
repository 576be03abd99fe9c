package io.rollcall.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations such as {@code 250ms}, {@code 1.5s}, {@code 5m}, {@code 1h30m} and {@code 2 days}. */
public final class Durations {
    private static final Pattern PART = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?) ?([A-Za-z]+) ?");
    private static final Map<String, Long> MILLIS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
    private static final Pattern LONG_UNIT = Pattern.compile("(sec|second|min|minute|hr|hour|day)s?");

    private Durations() {}

    /** @throws IllegalArgumentException if the text is not a duration; the message describes the expected format */
    public static Duration parse(String text) {
        return parse(text, "expected a duration such as 4s, 1h30m or 30d");
    }

    /**
     * Parses a duration between two inclusive bounds, such as {@code 1s} and {@code 7d}.
     *
     * @throws IllegalArgumentException if the text is not such a duration; the message names the bounds
     */
    public static Duration parse(String text, String min, String max) {
        String expected = "expected a duration from " + min + " to " + max;
        Duration duration = parse(text, expected);
        if (duration.compareTo(parse(min)) < 0 || duration.compareTo(parse(max)) > 0) {
            throw new IllegalArgumentException(expected);
        }
        return duration;
    }

    private static Duration parse(String input, String expected) {
        String text = InputText.trim(input);
        if (text.matches("[^M]*M(?![A-Za-z]).*")
                && !text.toLowerCase(Locale.ROOT).contains("h")) {
            throw new IllegalArgumentException(expected + "; write m for minutes, because M could mean months");
        }
        if (text.matches("[\\d.]+")) {
            throw new IllegalArgumentException(expected + "; add a unit");
        }
        Matcher part = PART.matcher(text);
        long millis = 0;
        long previousUnit = Long.MAX_VALUE;
        do {
            long unit = part.lookingAt() ? millisOf(part.group(2).toLowerCase(Locale.ROOT)) : 0;
            if (unit == 0 || unit >= previousUnit) {
                throw new IllegalArgumentException(expected);
            }
            millis += new BigDecimal(part.group(1))
                    .multiply(BigDecimal.valueOf(unit))
                    .longValue();
            previousUnit = unit;
        } while (part.region(part.end(), text.length()).regionStart() < text.length());
        return Duration.ofMillis(millis);
    }

    /** Returns zero for an unknown unit. */
    private static long millisOf(String unit) {
        return MILLIS.getOrDefault(LONG_UNIT.matcher(unit).matches() ? unit.substring(0, 1) : unit, 0L);
    }

    /** Formats a duration in the largest unit that divides it evenly. */
    public static String format(Duration duration) {
        long millis = duration.toMillis();
        for (String unit : new String[] {"d", "h", "m", "s"}) {
            long size = MILLIS.getOrDefault(unit, 1L);
            if (millis >= size && millis % size == 0) {
                return millis / size + unit;
            }
        }
        return millis + "ms";
    }

    /**
     * Formats a duration for people to read, such as "6.2 s", "45 s", "3 min", "2 h 5 min", "9 days"; a negative duration counts as zero.
     */
    public static String describe(Duration duration) {
        long millis = Math.max(0, duration.toMillis());
        long seconds = millis / 1_000;
        if (seconds < 10) {
            // Omit the decimal for whole seconds, so that a configured timeout is shown as "5 s" rather than "5.0 s".
            return millis % 1_000 == 0 ? seconds + " s" : seconds + "." + millis % 1_000 / 100 + " s";
        }
        if (seconds < 120) { // "1 min" would look shorter than "98 s".
            return seconds + " s";
        }
        long minutes = seconds / 60;
        if (minutes < 60) {
            return minutes + " min";
        }
        long hours = minutes / 60;
        if (hours < 48) {
            return minutes % 60 == 0 ? hours + " h" : hours + " h " + minutes % 60 + " min";
        }
        return hours / 24 + " days";
    }

    /** Formats the time since an instant, such as "18 s ago" or "3 min ago". Fractions of a second are dropped. */
    public static String ago(Instant instant, Instant now) {
        return describe(Duration.ofSeconds(Duration.between(instant, now).toSeconds())) + " ago";
    }
}
