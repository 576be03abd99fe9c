package io.rollcall.server.base.config;

import java.util.ArrayList;
import java.util.List;

/** Collects all errors found in a configuration, so that they can be reported together. Not thread-safe. */
final class ConfigErrors {
    private final List<String> errors = new ArrayList<>();

    void add(String problem) {
        errors.add(problem);
    }

    /** @throws ConfigException if any problem was added */
    void throwIfAny() {
        if (!errors.isEmpty()) {
            throw new ConfigException(errors);
        }
    }
}
