package io.rollcall.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Measures the gateway's CPU time per heartbeat, both as a unary call and on a stream. Compares the results with a
 * minimal gRPC server ({@link CeilingServer}) and with etcd's lease keep-alives.
 */
record HeartbeatBenchmark(Testbed testbed) {
    static final String HEARTBEAT = "GatewayService/Heartbeat";
    static final String KEEP_ALIVE = "rollcall.v1.GatewayService/KeepAlive";

    private static final int CONNECTIONS = 4;
    private static final int IN_FLIGHT = 16;
    private static final int REPLY_BYTES = 18;
    private static final Duration CALL_WARM_UP = Duration.ofSeconds(30);

    /**
     * The warm-up time before streamed heartbeats are measured. It is short because unary heartbeats are measured
     * first, which warms up most of the same code.
     */
    private static final Duration STREAM_WARM_UP = Duration.ofSeconds(10);

    void measure() throws Exception {
        List<Target> gateways = testbed.startGateways(CONNECTIONS, Nodes.LONG_TIMEOUTS);
        for (Target gateway : gateways) {
            gateway.nodes().register();
        }
        List<Target> targets = new ArrayList<>(gateways);
        targets.add(testbed.startCeiling(CONNECTIONS, REPLY_BYTES));
        Map<Target, Supplier<Load>> calls = new LinkedHashMap<>();
        Map<Target, Supplier<Load>> streams = new LinkedHashMap<>();
        for (Target target : targets) {
            calls.put(target, load(target, HEARTBEAT, Nodes::heartbeat));
            streams.put(target, load(target, KEEP_ALIVE, Nodes::heartbeat));
        }
        Target etcd = testbed.startEtcd(CONNECTIONS).orElse(null);
        if (etcd != null) {
            streams.put(etcd, load(etcd, Etcd.KEEP_ALIVE, Etcd.registerAll(etcd.nodes())));
        }
        String conditions = " on " + CONNECTIONS + " connections, each with " + IN_FLIGHT + " heartbeats in flight";
        Load.compare(calls, CALL_WARM_UP).print("Heartbeat" + conditions);
        Load.compare(streams, STREAM_WARM_UP).print("KeepAlive" + conditions);
        // The load generator does not parse replies, so it would not notice errors in them. Check that the sessions
        // still exist, to be sure that it has measured successful heartbeats.
        for (Target gateway : gateways) {
            Nodes.await(Fleet.ofGateway(gateway.nodes()).openStream(0).send());
        }
    }

    private static Supplier<Load> load(Target target, String method, Load.Requests requests) {
        return () -> Load.closedLoop(target.nodes().channels(), method, requests, IN_FLIGHT);
    }
}
