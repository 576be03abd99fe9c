package io.rollcall.server.api.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.Map;

/**
 * A gauge that has one series for each combination of label values. The caller supplies all series again before each
 * scrape. Registering series with Micrometer is expensive, so this class registers them again only if a series was
 * added or removed.
 */
final class LabeledGauge {

    private final MultiGauge gauge;
    private volatile Map<Tags, Number> values = Map.of();

    LabeledGauge(MeterRegistry meters, String name, String description) {
        gauge = MultiGauge.builder(name).description(description).register(meters);
    }

    /** Replaces all series. Calls must not overlap. */
    void set(Map<Tags, Number> series) {
        boolean hasSameLabels = series.keySet().equals(values.keySet());
        values = series;
        if (!hasSameLabels) {
            gauge.register(series.keySet().stream()
                    .<Row<?>>map(tags -> Row.of(tags, () -> values.getOrDefault(tags, 0)))
                    .toList());
        }
    }
}
