package io.rollcall.yaml;

/** Thrown if a YAML file cannot be read. The message quotes no value, because the file may hold a secret. */
public final class YamlException extends Exception {
    YamlException(String message) {
        super(message);
    }
}
