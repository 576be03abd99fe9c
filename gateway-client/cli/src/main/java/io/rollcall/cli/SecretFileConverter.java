package io.rollcall.cli;

import io.rollcall.text.PastedSecrets;
import java.io.File;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts an argument to the path of a secret's file. The file must exist, because later errors show the path. */
final class SecretFileConverter implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
        if (!new File(text).exists()) {
            throw new TypeConversionException(PastedSecrets.NO_SUCH_FILE);
        }
        return Path.of(text);
    }
}
