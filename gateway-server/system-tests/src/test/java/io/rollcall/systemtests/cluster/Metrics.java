package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.RunningGateway;

/** Reads single time series, such as {@code rollcall_cluster_peers{status="reachable"}}, from a gateway's metrics. */
final class Metrics {
    static final String OWNED_SLOTS = "rollcall_cluster_slots_owned";
    static final String HANDOVERS = "rollcall_cluster_slot_takeovers_total{cause=\"handover\"}";
    static final String FAILOVERS = "rollcall_cluster_slot_takeovers_total{cause=\"failover\"}";

    private Metrics() {}

    static String forwarded(String type) {
        return "rollcall_cluster_forwarded_calls_total{type=\"" + type + "\"}";
    }

    static double value(RunningGateway gateway, String series) throws Exception {
        return ConsoleHttp.scrape(gateway)
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .map(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the metrics do not contain " + series));
    }

    static void awaitValue(RunningGateway gateway, String series, double expected) {
        await().untilAsserted(
                        () -> assertThat(value(gateway, series)).as(series).isEqualTo(expected));
    }
}
