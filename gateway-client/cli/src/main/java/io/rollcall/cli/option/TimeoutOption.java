package io.rollcall.cli.option;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --timeout}, which limits each call of the node port or of the administration API. */
public final class TimeoutOption {
    @Option(
            names = "--timeout",
            order = OptionOrder.RARE,
            paramLabel = "DURATION",
            description = "Timeout for each call, including its retries. At the node port 1s to 5m, by default 10s."
                    + " With admin.json 1s to 1h, by default 30s, plus 1s for each 32 KiB that it sends.")
    private @Nullable Duration timeout;

    /** The client library checks the range. */
    public Duration forNodePort() {
        return Objects.requireNonNullElse(timeout, Duration.ofSeconds(10));
    }

    /** The default lets a gateway finish starting, and the maximum outlasts several windows of a rate limit. */
    public Duration forAdminApi() {
        Duration limit = Objects.requireNonNullElse(timeout, Duration.ofSeconds(30));
        if (limit.toSeconds() < 1 || limit.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("--timeout must be from 1s to 1h");
        }
        return limit;
    }
}
