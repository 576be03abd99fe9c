package io.rollcall.cli.option;

import io.rollcall.text.PastedSecrets;
import java.io.File;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converts an argument to the path of a file that holds a secret. A user may pass the secret itself by mistake, and
 * later errors would print it as a path. A missing file is therefore refused here, without quoting the argument.
 */
public final class SecretFileConverter implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
        if (!new File(text).exists()) {
            throw new TypeConversionException(PastedSecrets.NO_SUCH_FILE);
        }
        return Path.of(text);
    }
}
