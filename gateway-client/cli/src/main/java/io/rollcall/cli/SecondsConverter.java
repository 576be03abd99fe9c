package io.rollcall.cli;

import io.rollcall.text.Durations;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts an argument such as {@code 30d} to the whole seconds that the administration API uses. */
final class SecondsConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        Duration duration;
        try {
            duration = Durations.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
        if (duration.toNanosPart() != 0) {
            throw new TypeConversionException("expected whole seconds");
        }
        return duration.toSeconds();
    }
}
