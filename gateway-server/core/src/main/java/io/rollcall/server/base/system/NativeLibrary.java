package io.rollcall.server.base.system;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A native (JNI) library that is bundled in a dependency's jar. The dependency extracts the library into the JVM's
 * temporary directory and loads it from there. This class builds an actionable error message if loading fails.
 *
 * @param name the name and purpose of the library, as shown to operators
 * @param properties the system properties that control where the library is extracted and searched for
 */
public record NativeLibrary(String name, List<String> properties) {
    private static final String DIRECTORY = "java.io.tmpdir";
    private static final int MAX_CAUSE_DEPTH = 8;

    /** The values of {@code os.arch} for which the gateway bundles all of its native libraries. */
    private static final Set<String> ARCHITECTURES = Set.of("amd64", "x86_64", "aarch64");

    public NativeLibrary {
        properties = List.copyOf(properties);
    }

    /** Returns an exception whose message gives the cause of the loading failure and a remedy. */
    public IOException failure(Throwable thrown) {
        return new IOException("the native library of " + name + " cannot be loaded" + explain(thrown), thrown);
    }

    private String explain(Throwable thrown) {
        String architecture = System.getProperty("os.arch");
        if (!ARCHITECTURES.contains(architecture)) {
            return ", because this JVM's architecture is " + architecture
                    + ". The gateway needs a 64-bit JVM for x86-64 or ARM";
        }
        return " (" + describe(rootCause(thrown)) + "). The library is extracted into the JVM's temporary directory, "
                + System.getProperty(DIRECTORY)
                + ", which must exist, be writable and not be mounted with noexec. To use another directory, pass -D"
                + DIRECTORY + "=DIR to the JVM in JAVA_OPTS" + propertyHint();
    }

    /**
     * Returns a suffix for the error message, listing which of the {@link #properties} are currently set. A wrong value
     * in one of these system properties may have caused the loading failure.
     */
    private String propertyHint() {
        List<String> options = properties.stream()
                .filter(name -> System.getProperty(name) != null)
                .map(name -> "-D" + name + "=" + System.getProperty(name))
                .toList();
        return options.isEmpty()
                ? ""
                : ". Also check these JVM options, which affect this library: " + String.join(" ", options);
    }

    /**
     * Returns the root cause of a loading failure. Some library loaders try several locations and attach each failure
     * as a suppressed exception. Therefore, if an exception has no cause, this method follows its first suppressed
     * exception instead.
     */
    private static Throwable rootCause(Throwable thrown) {
        Throwable reason = thrown;
        for (int depth = 0; depth < MAX_CAUSE_DEPTH; depth++) {
            Throwable next = next(reason);
            if (next == null) {
                break;
            }
            reason = next;
        }
        return reason;
    }

    private static @Nullable Throwable next(Throwable thrown) {
        if (thrown.getCause() != null) {
            return thrown.getCause();
        }
        return thrown.getSuppressed().length == 0 ? null : thrown.getSuppressed()[0];
    }

    private static String describe(Throwable reason) {
        String message = reason instanceof FileSystemException ? reason.toString() : reason.getMessage();
        return (message == null ? reason.toString() : message).replaceAll("[\\r\\n]+", " | ");
    }
}
