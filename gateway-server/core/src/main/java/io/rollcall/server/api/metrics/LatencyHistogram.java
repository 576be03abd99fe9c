package io.rollcall.server.api.metrics;

import io.micrometer.core.instrument.Timer;
import java.time.Duration;

/** Defines the buckets that all latency histograms share, so that their values can be compared. */
final class LatencyHistogram {
    private LatencyHistogram() {}

    static Timer.Builder builder(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(
                        Duration.ofMillis(1),
                        Duration.ofMillis(5),
                        Duration.ofMillis(25),
                        Duration.ofMillis(100),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(2));
    }
}
