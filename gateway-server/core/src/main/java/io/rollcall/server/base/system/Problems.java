package io.rollcall.server.base.system;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs steps that load files, and collects their failures instead of stopping at the first. Duplicate messages are
 * dropped, so an error is reported once even if several steps load the same broken file. Not thread-safe.
 */
public final class Problems {
    private final Set<String> messages = new LinkedHashSet<>();

    /** A step that throws {@link IOException} or {@link IllegalArgumentException} with a message for the operator. */
    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /** Runs the step, and returns whether it succeeded. */
    public boolean check(Step step) {
        try {
            step.run();
            return true;
        } catch (IOException | IllegalArgumentException e) {
            add(String.valueOf(e.getMessage()));
            return false;
        }
    }

    public void add(String message) {
        messages.add(message);
    }

    /** Returns the messages in the order in which the problems were found. */
    public List<String> all() {
        return List.copyOf(messages);
    }
}
