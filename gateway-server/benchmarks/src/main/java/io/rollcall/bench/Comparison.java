package io.rollcall.bench;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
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

/**
 * Compares several servers over several rounds. Each round measures the servers one after another, in the reverse order
 * of the previous round. Background noise on the machine therefore affects all servers about equally, and the ratios
 * between their results remain stable.
 */
final class Comparison {
    private static final int ROUNDS = 6;

    /**
     * The number of warm-up passes, each of which puts load on every server in turn. There are many short passes
     * because the load generator's own JVM also needs to warm up, which would put the first server of a long pass at a
     * disadvantage. With only two long passes, the first server appeared to need up to a third more CPU time.
     */
    private static final int WARM_UP_PASSES = 12;

    private final Map<String, Measurement> measurements = new LinkedHashMap<>();

    /** The samples of each metric, by server. */
    private final Map<String, ListMultimap<String, Double>> metrics = new LinkedHashMap<>();

    /** Measures one server for one round. */
    interface Measurement {
        void measure(Samples samples) throws Exception;
    }

    /** Collects the results of one server. */
    interface Samples {
        /** Ignores the results of a warm-up. */
        Samples DISCARDED = (_, _) -> {};

        void add(String metric, double value);
    }

    /** Puts load on one server for the given time. */
    interface WarmUp {
        void run(Target target, Duration time) throws IOException, InterruptedException;
    }

    /**
     * Warms up the servers by putting load on them in turn. Each Java server gets the given total time. etcd has no
     * just-in-time compiler to warm up, and gets only a fifth of that time.
     */
    static void warmUp(Collection<Target> targets, Duration total, WarmUp warmUp)
            throws IOException, InterruptedException {
        Duration time = total.dividedBy(WARM_UP_PASSES);
        for (int pass = 0; pass < WARM_UP_PASSES; pass++) {
            for (Target target : targets) {
                warmUp.run(target, target.isEtcd() ? time.dividedBy(5) : time);
            }
        }
    }

    void add(String server, Measurement measurement) {
        measurements.put(server, measurement);
    }

    /**
     * Returns the object that records the measured values of the given server. Callers may also use it for values that
     * they measure only once, and not in every round.
     */
    Samples samplesOf(String server) {
        return (metric, value) -> metrics.computeIfAbsent(metric, _ -> LinkedListMultimap.create())
                .put(server, value);
    }

    Comparison run() throws Exception {
        return run(ROUNDS);
    }

    Comparison run(int rounds) throws Exception {
        List<Map.Entry<String, Measurement>> order = new ArrayList<>(measurements.entrySet());
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<String, Measurement> server : order) {
                server.getValue().measure(samplesOf(server.getKey()));
            }
            Collections.reverse(order);
        }
        return this;
    }

    /**
     * Prints a row for each metric and server. The row includes the mean, because the median would hide a cost that
     * arises in only a few rounds.
     */
    void print(String title) {
        Table table = new Table(title, "metric", "server", "rounds", "median", "mean", "gateway / row (range)");
        metrics.forEach((metric, samples) -> {
            for (String server : samples.keySet()) {
                List<Double> values = samples.get(server);
                boolean hasRatio = !server.equals(Build.GATEWAY) && !values.contains(0.0);
                String ratio = hasRatio ? ratio(samples.get(Build.GATEWAY), values) : "";
                table.row(metric, server, values.size(), median(values), Stats.meanOf(values), ratio);
            }
        });
        System.out.print(table);
    }

    /**
     * Divides the gateway's result by the other server's result in each round. Returns the median and the range of
     * these ratios, for example {@code 1.03 (0.89–1.29)}.
     */
    private static String ratio(List<Double> gateway, List<Double> other) {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < gateway.size(); round++) {
            ratios.add(gateway.get(round) / other.get(round));
        }
        return String.format(
                Locale.ROOT, "%.2f (%.2f–%.2f)", median(ratios), Collections.min(ratios), Collections.max(ratios));
    }

    private static double median(List<Double> values) {
        return Quantiles.median().compute(values);
    }
}
