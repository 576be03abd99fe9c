package io.rollcall.server.admin.web;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Parses a request's query parameters. An invalid value causes a 400 response that names the parameter. */
public record Parameters(Context request) {
    private static final int MAX_LENGTH = 200;
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder()
            .appendValue(ChronoField.YEAR, 4)
            .appendPattern("-MM-dd'T'")
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .appendPattern("[XXX]")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT)
            .withZone(Formats.ZONE);
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final DateTimeFormatter TIME_OF_DAY =
            DateTimeFormatter.ofPattern("H[:mm[:ss]]", Locale.ROOT).withResolverStyle(ResolverStyle.STRICT);

    /** Returns the parameter without surrounding whitespace, or an empty string if it is absent. */
    public String text(String name) {
        String value = request.queryParam(name);
        if (value != null && value.length() > MAX_LENGTH) {
            throw invalid(name, value.length() + " characters", "at most " + MAX_LENGTH);
        }
        return value == null ? "" : value.strip();
    }

    /**
     * Parses the parameter as an enum constant, which the URL spells in lower case. Returns empty if the parameter is
     * absent.
     */
    public <E extends Enum<E>> Optional<E> enumValue(String name, Class<E> type) {
        return choice(name, Maps.uniqueIndex(Arrays.asList(type.getEnumConstants()), Parameters::enumValue));
    }

    /** Returns the enum constant's name in lower case, which is how URLs represent the constant. */
    public static String enumValue(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a field of a submitted form without surrounding whitespace, or an empty string if it is absent. */
    public static String formValue(Context ctx, String field) {
        return Objects.requireNonNullElse(ctx.formParam(field), "").strip();
    }

    /**
     * Parses the text of a form field as a duration.
     *
     * @throws IllegalArgumentException if the text is not a duration; the message names the field
     */
    public static Duration duration(String field, String text, Function<String, Duration> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid " + field + " (" + e.getMessage() + ")", e);
        }
    }

    public boolean flag(String name) {
        String value = text(name);
        if (!value.isEmpty() && !value.equals("true") && !value.equals("false")) {
            throw invalid(name, value, "true, false");
        }
        return value.equals("true");
    }

    public int number(String name, int defaultValue, int min, int max) {
        String value = text(name);
        if (value.isEmpty()) {
            return defaultValue;
        }
        Integer number = Ints.tryParse(value);
        if (number == null || number < min || number > max) {
            throw invalid(name, value, min + ".." + max);
        }
        return number;
    }

    /**
     * Parses the parameter as an RFC 3339 timestamp. HTML forms submit times without a UTC offset, and such a time is
     * interpreted in {@link Formats#ZONE}.
     */
    public Optional<Instant> instant(String name) {
        String value = text(name);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(TIME.parse(value, Instant::from));
        } catch (DateTimeParseException _) {
            throw invalid(name, value, "a time such as 2026-11-23T14:02:00Z, with %2B in place of a plus sign");
        }
    }

    /**
     * Like {@link #instant}, but also accepts a date. Its time is then in the parameter {@code NAME-time}, because a
     * browser's combined field submits nothing while only its date is filled in.
     *
     * @param defaultTime the time of a date that has none
     */
    public Optional<Instant> dateOrInstant(String name, LocalTime defaultTime) {
        String date = text(name);
        String time = text(name + "-time");
        if (!DATE.matcher(date).matches()) {
            if (!time.isEmpty()) {
                throw invalid(name + "-time", time, "a date such as 2026-11-23 in " + name);
            }
            return instant(name);
        }
        try {
            LocalTime parsed = time.isEmpty() ? defaultTime : LocalTime.parse(time, TIME_OF_DAY);
            return Optional.of(
                    LocalDate.parse(date).atTime(parsed).atZone(Formats.ZONE).toInstant());
        } catch (DateTimeParseException _) {
            throw invalid(name, (date + " " + time).strip(), "a date such as 2026-11-23, and a time such as 14:02");
        }
    }

    /** Parses the parameter as a number from 1 on. Returns empty if the parameter is absent. */
    public OptionalLong positive(String name) {
        String value = text(name);
        Long number = Longs.tryParse(value);
        if (!value.isEmpty() && (number == null || number < 1)) {
            throw invalid(name, value, "a number from 1 on");
        }
        return number == null ? OptionalLong.empty() : OptionalLong.of(number);
    }

    /** Returns the choice that the parameter names, or empty if the parameter is absent. */
    public <T> Optional<T> choice(String name, Map<String, T> choices) {
        String value = text(name);
        if (!value.isEmpty() && !choices.containsKey(value)) {
            throw invalid(name, value, String.join(", ", choices.keySet()));
        }
        return Optional.ofNullable(choices.get(value));
    }

    private static BadRequestResponse invalid(String name, String value, String expected) {
        return new BadRequestResponse(name + ": " + value + " (expected: " + expected + ")");
    }
}
