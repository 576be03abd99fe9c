package io.rollcall.bench;

import com.google.common.math.Stats;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Compares several servers over several rounds. Each round measures the servers one after another, in the reverse order
 * of the previous round. Background noise on the machine therefore affects all servers about equally, and the ratios
 * between their results remain stable.
 */
final class Comparison {
    static final int ROUNDS = 6;

    /**
     * How often to warm up the servers in turn. There are many short passes, because the load generator is cold at
     * first. With two long passes, the server that came first appeared to need up to a third more CPU time.
     */
    private static final int WARM_UP_PASSES = 12;

    /** A suffix for a table's title that explains how the values were aggregated. */
    static final String TITLE_SUFFIX =
            " (medians of " + ROUNDS + " rounds; each ratio is followed by its range over those rounds)";

    private final Map<String, List<Double>> samples = new LinkedHashMap<>();

    /** Measures one value on one server. */
    interface Measurement {
        double measure() throws Exception;
    }

    /** Puts load on one server for the given time. */
    interface WarmUp<T> {
        void run(T server, Duration time) throws IOException, InterruptedException;
    }

    /** Warms up the servers in turn, until each has been offered the given total time. */
    static <T> void warmUp(Collection<T> servers, Duration total, WarmUp<T> warmUp)
            throws IOException, InterruptedException {
        for (int pass = 0; pass < WARM_UP_PASSES; pass++) {
            for (T server : servers) {
                warmUp.run(server, total.dividedBy(WARM_UP_PASSES));
            }
        }
    }

    /**
     * Measures each server once per round. The order of the servers is reversed after each round, so that no server
     * always goes first.
     */
    static Comparison of(Map<String, Measurement> servers) throws Exception {
        return of(servers, ROUNDS);
    }

    static Comparison of(Map<String, Measurement> servers, int rounds) throws Exception {
        Comparison comparison = new Comparison();
        List<Map.Entry<String, Measurement>> order = new ArrayList<>(servers.entrySet());
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<String, Measurement> server : order) {
                comparison.add(server.getKey(), server.getValue().measure());
            }
            Collections.reverse(order);
        }
        return comparison;
    }

    /**
     * Records one sample for a server. Benchmarks call this directly to collect a second metric, such as CPU time,
     * during a measurement.
     */
    void add(String server, double sample) {
        samples.computeIfAbsent(server, name -> new ArrayList<>()).add(sample);
    }

    Set<String> servers() {
        return samples.keySet();
    }

    double median(String server) {
        return medianOf(samplesOf(server));
    }

    /** Unlike the median, the mean includes costs that arise in only a few rounds. */
    double mean(String server) {
        return Stats.meanOf(samplesOf(server));
    }

    /**
     * Returns the ratio of the gateway's results to the given server's results, or an empty string if the given server
     * is the gateway itself.
     */
    String gatewayRatio(String server) {
        return server.equals(Build.GATEWAY) ? "" : ratio(Build.GATEWAY, server);
    }

    /**
     * Divides the result of {@code server} by the result of {@code other} for each round. Returns the median of these
     * ratios, followed by their minimum and maximum, for example {@code 1.03 (0.89–1.29)}.
     */
    String ratio(String server, String other) {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < samplesOf(server).size(); round++) {
            ratios.add(samplesOf(server).get(round) / samplesOf(other).get(round));
        }
        return String.format(
                Locale.ROOT, "%.2f (%.2f–%.2f)", medianOf(ratios), Collections.min(ratios), Collections.max(ratios));
    }

    private List<Double> samplesOf(String server) {
        return Objects.requireNonNull(samples.get(server), server);
    }

    private static double medianOf(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
