package io.rollcall.client;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** Supplies a parameterized test with the rows of one section of {@code client-cases.txt}. A "-" becomes null. */
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(SharedCases.Rows.class)
public @interface SharedCases {
    /** Returns the name of the section. */
    String value();

    final class Rows implements ArgumentsProvider {
        @Override
        public Stream<Arguments> provideArguments(ParameterDeclarations parameters, ExtensionContext context)
                throws IOException {
            String heading = "["
                    + context.getRequiredTestMethod()
                            .getAnnotation(SharedCases.class)
                            .value() + "]";
            return Files.readAllLines(Path.of("../client-cases.txt")).stream()
                    .dropWhile(line -> !line.equals(heading))
                    .skip(1)
                    .takeWhile(line -> !line.isBlank())
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> Arguments.of(Stream.of(line.split("\\|"))
                            .map(String::strip)
                            .map(cell -> cell.equals("-") ? null : cell)
                            .toArray()));
        }
    }
}
