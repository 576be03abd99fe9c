package io.rollcall.bench;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Measures the CPU time of listing all nodes, both with GetNodes and in the reply to a registration. For comparison, a
 * minimal gRPC server ({@link CeilingServer}) replies with the same number of bytes. In the background, every node
 * sends a heartbeat every ten seconds, and one node changes every second.
 */
record ListBenchmark(Testbed testbed) {
    private static final String GET_NODES = "GatewayService/GetNodes";
    private static final String REGISTER_NODE = "GatewayService/RegisterNode";
    private static final int CONNECTIONS = 4;
    private static final int IN_FLIGHT = 4;
    private static final int MIN_BYTES_PER_NODE = 100;
    private static final Duration WARM_UP = Duration.ofSeconds(16);

    void measure() throws Exception {
        List<String> options = new ArrayList<>(Nodes.UNRESTRICTED);
        options.add("--quota-connections=160000"); // Allows 1 GiB of unread replies.
        List<Target> gateways = testbed.startGateways(Nodes.DEFAULT_COUNT, options);
        List<Load> heartbeats = new ArrayList<>();
        for (Target gateway : gateways) {
            heartbeats.add(startBackgroundTraffic(gateway.nodes()));
        }
        compare(gateways, GET_NODES, _ -> new byte[0]);
        // An identical registration changes no state, so this measures only the cost of the node list in the reply.
        compare(gateways, REGISTER_NODE, Nodes::repeatedRegistration);
        for (Load load : heartbeats) {
            load.requireSuccess();
        }
    }

    private void compare(List<Target> gateways, String method, Load.Requests requests) throws Exception {
        int bytes = replyBytes(gateways.getFirst(), method, requests);
        Target ceiling = testbed.startCeiling(CONNECTIONS, bytes);
        Map<Target, Supplier<Load>> loads = new LinkedHashMap<>();
        gateways.forEach(gateway -> loads.put(gateway, load(gateway, method, requests)));
        loads.put(ceiling, load(ceiling, method, requests));
        Comparison comparison = Load.compare(loads, WARM_UP);
        ceiling.server().close();
        for (Target gateway : gateways) {
            if (replyBytes(gateway, method, requests) < Nodes.DEFAULT_COUNT * MIN_BYTES_PER_NODE) {
                throw new IOException(gateway.name() + " does not list all nodes in its reply to " + method);
            }
        }
        comparison.print("Listing " + Nodes.DEFAULT_COUNT + " nodes with " + method + ", " + bytes / 1024 + " KiB");
    }

    private static Supplier<Load> load(Target target, String method, Load.Requests requests) {
        return () -> Load.closedLoop(target.nodes().channels().subList(0, CONNECTIONS), method, requests, IN_FLIGHT);
    }

    /**
     * Registers the nodes, and starts the background traffic: heartbeats from all nodes, and one change of a node per
     * second. Returns the load that sends the heartbeats.
     */
    private Load startBackgroundTraffic(Nodes nodes) throws IOException, InterruptedException {
        nodes.register();
        ScheduledExecutorService changes = Executors.newSingleThreadScheduledExecutor();
        testbed.closer().register(changes::shutdownNow);
        // Change the last node, because that node makes none of the measured calls.
        ManagedChannel last = nodes.channels().get(Nodes.DEFAULT_COUNT - 1);
        AtomicInteger turn = new AtomicInteger();
        Runnable change =
                () -> new GatewayWatchClient().publish(last, Nodes.DEFAULT_COUNT, "turn-" + turn.incrementAndGet());
        changes.scheduleAtFixedRate(change, 1, 1, TimeUnit.SECONDS);
        Load heartbeats = Load.paced(nodes.channels(), HeartbeatBenchmark.HEARTBEAT, Nodes::heartbeat, 100);
        return testbed.closer().register(heartbeats);
    }

    private static int replyBytes(Target gateway, String method, Load.Requests requests) {
        ManagedChannel channel = gateway.nodes().channels().getFirst();
        return ClientCalls.blockingUnaryCall(
                channel, RawMethod.of(method, RawMethod.LENGTH), CallOptions.DEFAULT, requests.of(0));
    }
}
