package io.rollcall.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Figures of several servers, measured in turn and in alternating order: what disturbs the machine disturbs all of them,
 * and the ratios of a round stay.
 */
final class Comparison {
    static final int ROUNDS = 6;

    /** The end of a table's title. */
    static final String MEDIANS = "; medians of " + ROUNDS + " rounds, ratios with their range";

    private final Map<String, List<Double>> figures = new HashMap<>();

    /** A figure of one server. */
    interface Figure {
        double measure() throws Exception;
    }

    /** Measures each server once per round, and reverses the order after each round. */
    static Comparison of(Map<String, Figure> servers) throws Exception {
        Comparison comparison = new Comparison();
        List<Map.Entry<String, Figure>> order = new ArrayList<>(servers.entrySet());
        for (int round = 0; round < ROUNDS; round++) {
            for (Map.Entry<String, Figure> server : order) {
                comparison.add(server.getKey(), server.getValue().measure());
            }
            Collections.reverse(order);
        }
        return comparison;
    }

    /** Adds a figure that was measured together with another one. */
    void add(String server, double figure) {
        figures.computeIfAbsent(server, name -> new ArrayList<>()).add(figure);
    }

    double median(String server) {
        return middle(figuresOf(server));
    }

    /** Returns the ratio of the gateway to another server, or an empty cell for the gateway's own row. */
    String gatewayTo(String server) {
        return server.equals(Build.GATEWAY) ? "" : ratio(Build.GATEWAY, server);
    }

    /** Divides the figures round by round, and returns the median and the range, such as {@code 1.03 (0.89–1.29)}. */
    String ratio(String server, String other) {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            ratios.add(figuresOf(server).get(round) / figuresOf(other).get(round));
        }
        return String.format(
                Locale.ROOT, "%.2f (%.2f–%.2f)", middle(ratios), Collections.min(ratios), Collections.max(ratios));
    }

    private List<Double> figuresOf(String server) {
        return Objects.requireNonNull(figures.get(server), server);
    }

    private static double middle(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
