package io.rollcall.server.api.metrics;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Filters the gateway's metrics down to the series of the namespaces that a user may view. A series without a
 * {@code namespace} label describes all tenants together, so the filter always removes it (I1).
 *
 * <p>Collecting the metrics takes longer the more namespaces there are, and other scrapes must wait in the meantime.
 * All users are therefore served from one shared snapshot of the metrics, which is replaced at most once per second
 * (I4). Thread-safe.
 */
public final class NamespaceSeries {
    static final Duration MAX_AGE = Duration.ofSeconds(1);

    /**
     * Matches the label {@code namespace}. Text in the value of another label cannot match, because the text format
     * escapes quotes in values.
     */
    private static final Pattern LABEL = Pattern.compile("[{,]namespace=\"([a-z0-9-]+)\"");

    private final Supplier<String> metrics;
    private final Supplier<Map<String, String>> namespaceIds;
    private final Ticker ticker;
    private @Nullable Snapshot latest; // guarded by this

    private record Snapshot(Map<String, String> namespaceIds, String text, List<Family> families, long takenAt) {}

    /** One metric in the scraped text: its HELP and TYPE lines, and its sample lines grouped by namespace. */
    private record Family(StringBuilder header, Map<String, String> series) {}

    /**
     * @param metrics returns all metrics in Prometheus' text format
     * @param namespaceIds returns the IDs of the served namespaces, by name
     */
    public NamespaceSeries(Supplier<String> metrics, Supplier<Map<String, String>> namespaceIds, Ticker ticker) {
        this.metrics = metrics;
        this.namespaceIds = namespaceIds;
        this.ticker = ticker;
    }

    /** Returns the series of the matching namespaces in Prometheus' text format. */
    public String scrape(Predicate<String> canView) {
        Snapshot snapshot = snapshot();
        // Since the snapshot was taken, a namespace may have been deleted, and another tenant may have taken its name.
        // Select only the namespaces whose ID is unchanged.
        List<String> visible = namespaceIds.get().entrySet().stream()
                .filter(snapshot.namespaceIds().entrySet()::contains)
                .map(Map.Entry::getKey)
                .filter(canView)
                .sorted()
                .toList();
        StringBuilder text = new StringBuilder();
        for (Family family : snapshot.families()) {
            // Omit a metric's HELP and TYPE lines if the user can see none of its series. Those lines alone would
            // reveal that another tenant has this metric.
            if (visible.stream().anyMatch(family.series()::containsKey)) {
                text.append(family.header());
                visible.forEach(name -> text.append(family.series().getOrDefault(name, "")));
            }
        }
        return text.toString();
    }

    /** Returns all metrics, for a user who has a role in all namespaces. */
    public String scrapeAll() {
        return snapshot().text();
    }

    private synchronized Snapshot snapshot() {
        if (latest == null || ticker.read() - latest.takenAt() >= MAX_AGE.toNanos()) {
            Map<String, String> ids = namespaceIds.get();
            String text = metrics.get();
            latest = new Snapshot(ids, text, parse(text), ticker.read());
        }
        return latest;
    }

    private static List<Family> parse(String text) {
        List<Family> families = new ArrayList<>();
        boolean isInHeader = false;
        for (String line : text.lines().toList()) {
            boolean isComment = line.startsWith("#");
            if (families.isEmpty() || line.startsWith("# HELP") || (isComment && !isInHeader)) {
                families.add(new Family(new StringBuilder(), new LinkedHashMap<>()));
            }
            isInHeader = isComment;
            Family family = families.getLast();
            Matcher label = LABEL.matcher(line);
            if (isComment) {
                family.header().append(line).append('\n');
            } else if (label.find()) {
                family.series().merge(label.group(1), line + "\n", String::concat);
            }
        }
        return families;
    }
}
