package io.rollcall.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A server to benchmark, and a supplier that starts the load on it. The server's CPU time is measured under that load.
 */
record LoadTarget(ServerProcess server, Supplier<Load> load) {
    /**
     * Warms up and measures the servers, and adds one table row for each. A row contains the label, the server's name,
     * its CPU time per reply in microseconds, and the ratio of the gateway's CPU time to that server's.
     */
    static void compare(Map<String, LoadTarget> targets, Duration warmUp, Table table, String label) throws Exception {
        Comparison.warmUp(targets.values(), warmUp, LoadTarget::warmUp);
        Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
        for (Map.Entry<String, LoadTarget> target : targets.entrySet()) {
            measurements.put(target.getKey(), target.getValue()::cpuMicros);
        }
        Comparison cpu = Comparison.of(measurements);
        for (String name : targets.keySet()) {
            table.row(label, name, cpu.median(name), cpu.gatewayRatio(name));
        }
    }

    private void warmUp(Duration time) throws IOException, InterruptedException {
        try (Load running = load.get()) {
            running.run(server.warmUpTime(time));
        }
    }

    private double cpuMicros() throws IOException, InterruptedException {
        try (Load running = load.get()) {
            return running.cpuMicros(server);
        }
    }
}
