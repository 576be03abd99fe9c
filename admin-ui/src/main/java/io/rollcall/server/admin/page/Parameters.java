package io.rollcall.server.admin.page;

import com.google.common.primitives.Ints;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Parses a request's query parameters. An invalid value causes a 400 response that names the parameter. */
public record Parameters(Context request) {
    private static final int MAX_LENGTH = 200;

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
        String value = text(name);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        E[] constants = type.getEnumConstants();
        return Optional.of(Arrays.stream(constants)
                .filter(constant -> enumValue(constant).equals(value))
                .findFirst()
                .orElseThrow(() -> invalid(
                        name,
                        value,
                        Arrays.stream(constants).map(Parameters::enumValue).collect(Collectors.joining(", ")))));
    }

    /** Returns the enum constant's name in lower case, which is how URLs represent the constant. */
    public static String enumValue(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a field of a submitted form without surrounding whitespace, or an empty string if it is absent. */
    public static String formValue(Context ctx, String field) {
        return Objects.requireNonNullElse(ctx.formParam(field), "").strip();
    }

    /** @throws IllegalArgumentException if the text of a form field is not a duration; the message names the field */
    public static Duration duration(String field, String text) {
        try {
            return Durations.parse(text);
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

    private static BadRequestResponse invalid(String name, String value, String expected) {
        return new BadRequestResponse(name + ": " + value + " (expected: " + expected + ")");
    }
}
