package io.rollcall.server.base.config;

import io.rollcall.server.base.system.Problems;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown if the configuration is invalid. The message lists all problems, one per line. */
public final class ConfigException extends RuntimeException {

    public ConfigException(List<String> problems) {
        this(problems, null);
    }

    public ConfigException(List<String> problems, @Nullable Throwable cause) {
        super(String.join("\n", problems), cause, false, false);
    }

    static void throwIfAny(Problems problems) {
        if (!problems.all().isEmpty()) {
            throw new ConfigException(problems.all());
        }
    }

    /** Returns all problems, separated by semicolons. */
    public String inOneLine() {
        return String.valueOf(getMessage()).replace("\n", "; ");
    }
}
