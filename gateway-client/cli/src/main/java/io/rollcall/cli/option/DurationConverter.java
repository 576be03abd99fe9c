package io.rollcall.cli.option;

import io.rollcall.text.Durations;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts an argument such as {@code 30s} or {@code 1h30m}. A subclass also names its range in each refusal. */
public class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    Duration parse(String text) {
        return Durations.parse(text);
    }

    public static final class ApiTokenLifetime extends DurationConverter {
        @Override
        Duration parse(String text) {
            return Durations.parse(text, "1d", "366d");
        }
    }

    public static final class JoinTokenLifetime extends DurationConverter {
        @Override
        Duration parse(String text) {
            return Durations.parse(text, "1s", "366d");
        }
    }

    public static final class MuteDuration extends DurationConverter {
        @Override
        Duration parse(String text) {
            return Durations.parse(text, "1s", "7d");
        }
    }
}
