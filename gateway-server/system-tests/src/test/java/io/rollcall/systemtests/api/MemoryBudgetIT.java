package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.api.HeldStreams.StreamSpec;
import io.rollcall.systemtests.api.OpenStreamsIT.Kind;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.ProcessMemory;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HeartbeatRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a gateway process with the default quotas and the heap of a container of 1 GiB. */
@Tag("long")
@Timeout(1200)
class MemoryBudgetIT {
    private static final int GREEDY = 10;
    private static final String EXHAUSTED = "RESOURCE_EXHAUSTED MEMORY_BUDGET_EXHAUSTED";

    @TempDir
    private Path dir;

    private GatewayProcess start(String heap) {
        List<NodeRange> ranges = new ArrayList<>(List.of(NodeRange.of("alpha", 1, 5)));
        IntStream.range(0, GREEDY).forEach(number -> ranges.add(NodeRange.of("greedy-" + number, 1, 10)));
        List<String> jvm = GatewayJvm.shippedOptions();
        jvm.addAll(List.of("-XX:MaxRAM=1g", heap));
        return GatewayBuilder.in(dir)
                .nodes(ranges)
                .enrollment()
                .options(GatewayBuilder.NO_RATE_LIMITS) // The rates would only delay the tenants.
                .options(AdminCli.TOKEN_OPTION, "--keepalive-interval=1h", "--node-timeout=1d")
                .startProcess(new GatewayJvm().options(jvm));
    }

    @ParameterizedTest
    @ValueSource(ints = {GREEDY + 1, 1_000})
    void i4_whileTenTenantsFillTheirQuotas_anotherRegistersAndWatches(int namespaces) throws Exception {
        try (GatewayProcess gateway = start("-Xmx683m");
                Closer closer = Closer.create()) {
            for (int number = GREEDY + 1; number < namespaces; number++) {
                AdminCli.at(gateway).ok("namespace create tenant-" + number);
            }
            assertThat(gateway.log()).noneMatch(line -> line.contains("WARN"));
            for (int number = 0; number < GREEDY; number++) {
                fillStateAndHistory(gateway, "greedy-" + number);
            }
            double claimedBefore = claimed(gateway);

            List<HeldStreams> tenants = new ArrayList<>();
            for (int number = 0; number < GREEDY; number++) {
                HeldStreams streams = new HeldStreams(gateway, greedy(gateway, number));
                closer.register(streams::close);
                tenants.add(streams);
            }
            fillUntilRefused(gateway, tenants);

            assertServesFiveNewNodes(gateway);
            long residentKib = Long.parseLong(
                    Files.readString(Path.of("/proc/" + gateway.process().pid() + "/status"))
                            .replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
            System.out.println("Peak resident memory: " + (residentKib >> 10) + " MiB; " + ProcessMemory.of(gateway));
            assertThat(residentKib).isLessThan(1 << 20);

            closer.close();
            await().untilAsserted(() -> assertThat(claimed(gateway)).isLessThanOrEqualTo(claimedBefore));
        }
    }

    static DevCredentials greedy(RunningGateway gateway, int number) {
        return gateway.certs().namespace("greedy-" + number).node(1);
    }

    static void fillStateAndHistory(GatewayProcess gateway, String namespace) throws Exception {
        for (int id = 1; id <= 10; id++) {
            DevCredentials node = gateway.certs().namespace(namespace).node(id);
            try (MemberChannel channel = new MemberChannel(gateway, node.credential(), node.token())) {
                for (int update = 0; update < 30; update++) {
                    NodeCalls.stub(channel)
                            .registerNode(OpenStreamsIT.registration(id, 15).toBuilder()
                                    .setPort(1 + update)
                                    .setNodesLimit(0)
                                    .build());
                }
            }
        }
    }

    /** Each tenant holds another kind of stream. */
    private static void fillUntilRefused(GatewayProcess gateway, List<HeldStreams> tenants) throws Exception {
        List<Kind> kinds = List.of(
                Kind.WATCH_UNREAD,
                Kind.HEALTH_WATCH,
                Kind.UNFINISHED_REGISTRATION,
                Kind.KEEP_ALIVE_UNREAD,
                Kind.HEARTBEAT_UNREAD);
        for (int number = 0; number < GREEDY; number++) {
            HeldStreams streams = tenants.get(number);
            StreamSpec spec = kinds.get(number % kinds.size())
                    .streamSpec(Map.ofEntries(HeldStreams.bearer(greedy(gateway, number))));
            while (streams.closeReasons().isEmpty()) {
                streams.open(spec, 20);
            }
            System.out.println("greedy-" + number + " holds " + streams.stillOpen() + ": " + streams.closeReasons());
        }
        assertThat(tenants.get(GREEDY - 1).closeReasons()).containsKey(EXHAUSTED);
    }

    private static void assertServesFiveNewNodes(GatewayProcess gateway) throws Exception {
        try (Closer closer = Closer.create()) {
            List<ClusterWatch> watches = new ArrayList<>();
            for (int id = 1; id <= 5; id++) {
                GatewayClient client = GatewayClient.builder()
                        .target(gateway.target())
                        .credentials(NodeCredentials.fromDirectory(
                                gateway.certs().namespace("alpha").nodeDirectory(id)))
                        .build();
                closer.register(client::close);
                long incarnation = client.register(NodeDescription.of("10.0.0." + id, 5000))
                        .registration()
                        .incarnation();
                watches.add(client.watch());
                HeartbeatRequest heartbeat = HeartbeatRequest.newBuilder()
                        .setNodeId(id)
                        .setIncarnation(incarnation)
                        .build();
                assertThat(GatewayServiceGrpc.newBlockingStub(client.channel())
                                .heartbeat(heartbeat)
                                .getStatus())
                        .isEqualTo("acknowledged");
            }
            await().until(() -> watches.stream()
                    .allMatch(watch -> watch.view()
                            .filter(view -> view.nodes().size() == 5)
                            .isPresent()));
        }
    }

    static double claimed(GatewayProcess gateway) throws Exception {
        return ConsoleHttp.scrape(gateway)
                .lines()
                .filter(line -> line.startsWith("rollcall_memory_claimed_bytes"))
                .mapToDouble(line -> Double.parseDouble(line.split(" ", 2)[1]))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aNamespace_isRefusedWhenNoShareIsLeft_andASmallerHeapIsReported() throws Exception {
        try (GatewayProcess gateway = start("-Xmx128m")) {
            AdminCli admin = AdminCli.at(gateway);
            long created = IntStream.range(0, 100)
                    .takeWhile(number ->
                            admin.run("namespace create tenant-" + number).exitCode() == 0)
                    .count();
            assertThat(created).isGreaterThan(40);
            admin.assertFails("namespace create last", 1, "no share is left", "-Xmx");
        }
        try (GatewayProcess gateway = start("-Xmx100m")) {
            gateway.awaitLogged("no share is left");
        }
    }
}
