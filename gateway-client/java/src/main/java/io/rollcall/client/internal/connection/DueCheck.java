package io.rollcall.client.internal.connection;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A check for changed gateway addresses and CAs that a heartbeat can carry, so that it needs no call of its own.
 *
 * @param version the heartbeat's {@code enrollment_version}
 * @param onAnswer receives the acknowledgment's {@code renewal_addresses}, and does not block. If it is never called,
 *     the check remains due.
 */
public record DueCheck(String version, Consumer<List<String>> onAnswer) {

    /** Supplies the checks of one client. Thread-safe. */
    @FunctionalInterface
    public interface Source {
        /** Returns the next check if it falls due within the given time. Never throws. */
        Optional<DueCheck> within(Duration time);
    }
}
