package io.rollcall.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** A server and the load under which its CPU time per reply is measured. */
record Caller(ServerProcess server, Supplier<Load> load) {
    /** Warms up and compares the servers. Adds a row for each: the label, the name, the microseconds and the ratio. */
    static void compare(Map<String, Caller> callers, Duration warmUp, Table table, String label) throws Exception {
        Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
        for (Map.Entry<String, Caller> caller : callers.entrySet()) {
            caller.getValue().warmUp(warmUp);
            figures.put(caller.getKey(), caller.getValue()::cpuMicros);
        }
        Comparison cpu = Comparison.of(figures);
        for (String name : callers.keySet()) {
            table.row(label, name, cpu.median(name), cpu.gatewayTo(name));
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
