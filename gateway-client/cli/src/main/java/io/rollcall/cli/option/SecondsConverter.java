package io.rollcall.cli.option;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts an argument such as {@code 30d} to whole seconds. */
public final class SecondsConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        Duration duration = new DurationConverter().convert(text);
        if (duration.toNanosPart() != 0) {
            throw new TypeConversionException("expected whole seconds");
        }
        return duration.toSeconds();
    }
}
