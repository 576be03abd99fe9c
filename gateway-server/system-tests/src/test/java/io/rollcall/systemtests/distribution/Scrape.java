package io.rollcall.systemtests.distribution;

import io.rollcall.systemtests.distribution.MonitoringFiles.Query;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The metrics and labels of a real scrape. Prometheus accepts a query with unknown names, so this class finds them. */
final class Scrape {
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(\\{.*})? ");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)(?:=|!=|=~|!~)\"([^\"]*)\"");
    private static final Pattern SELECTOR = Pattern.compile("\\b(up|[a-z]+_\\w+)\\b(?!\\()(\\{[^}]*})?");
    private static final Pattern LABEL_LIST = Pattern.compile("\\b(?:by|without|on|ignoring) \\(([^)]*)\\)");
    private static final Pattern TEMPLATE_LABEL = Pattern.compile("\\{\\{ ?(?:\\$labels\\.)?(\\w+)");

    /** The values of each label, by metric and label name. */
    private final Map<String, Map<String, Set<String>>> metrics = new HashMap<>();

    /** Parses Prometheus's text format, and adds the metric and the labels that Prometheus would add. */
    Scrape(String text) {
        for (MatchResult sample : matches(SAMPLE, text + "up 1\n")) {
            Map<String, Set<String>> labels = metrics.computeIfAbsent(sample.group(1), _ -> new HashMap<>());
            for (MatchResult label : matches(MATCHER, sample.group() + "job=\"rollcall\" instance=\"gateway\"")) {
                labels.computeIfAbsent(label.group(1), _ -> new HashSet<>()).add(label.group(2));
            }
        }
    }

    /** Returns the metrics, labels and label values that the query names, but that this scrape lacks. */
    List<String> missing(Query query) {
        List<String> missing = new ArrayList<>();
        Set<String> available = new HashSet<>();
        for (MatchResult selector : matches(SELECTOR, query.expression())) {
            Map<String, Set<String>> labels = metrics.get(selector.group(1));
            if (labels == null) {
                missing.add(selector.group(1));
                continue;
            }
            available.addAll(labels.keySet());
            for (MatchResult matcher : matches(MATCHER, selector.group())) {
                for (String alternative : matcher.group(2).split("\\|")) {
                    if (labels.getOrDefault(matcher.group(1), Set.of()).stream()
                            .noneMatch(v -> v.matches(alternative))) {
                        missing.add(selector.group(1) + "{" + matcher.group(1) + "=" + alternative + "}");
                    }
                }
            }
        }
        if (missing.isEmpty()) {
            matches(LABEL_LIST, query.expression())
                    .forEach(list -> missing.addAll(List.of(list.group(1).split(", "))));
            matches(TEMPLATE_LABEL, query.template()).forEach(label -> missing.add(label.group(1)));
            missing.removeAll(available);
        }
        return missing;
    }

    private static List<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }
}
