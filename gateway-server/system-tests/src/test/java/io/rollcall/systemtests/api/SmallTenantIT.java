package io.rollcall.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.Credential;
import io.rollcall.protocol.JoinToken;
import io.rollcall.systemtests.api.OpenStreamsIT.Kind;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.EnrollmentClient.Reply;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.ProcessMemory;
import io.rollcall.systemtests.harness.RunningGateway;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts a small tenant's nodes while other tenants take all the memory or connections that they can get. */
@Timeout(600)
@Tag("e2e")
class SmallTenantIT {
    private static final String EXHAUSTED = "RESOURCE_EXHAUSTED MEMORY_BUDGET_EXHAUSTED";

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : open) {
            resource.close();
        }
    }

    private GatewayBuilder builder(int nodes, int greedy) {
        List<NodeRange> ranges = new ArrayList<>(List.of(NodeRange.of("alpha", 1, nodes)));
        IntStream.range(0, greedy).forEach(number -> ranges.add(NodeRange.of("greedy-" + number, 1, 10)));
        return GatewayBuilder.in(dir)
                .nodes(ranges)
                .options(GatewayBuilder.NO_RATE_LIMITS)
                .options(AdminCli.TOKEN_OPTION, "--keepalive-interval=1h", "--node-timeout=1d");
    }

    private GatewayProcess startWithOneGibibyte(int greedy) {
        GatewayProcess gateway = builder(20, greedy).enrollment().startProcess(new GatewayJvm().heap("683m"));
        open.push(gateway);
        return gateway;
    }

    private HeldStreams greedy(RunningGateway gateway, int number) {
        HeldStreams streams = new HeldStreams(gateway, MemoryBudgetIT.greedy(gateway, number));
        open.push(streams);
        return streams;
    }

    /** Returns an action that lets two tenants leave replies unread until they are refused again. */
    private Executable unreadReplies(GatewayProcess gateway) throws Exception {
        MemoryBudgetIT.fillStateAndHistory(gateway, "greedy-0");
        MemoryBudgetIT.fillStateAndHistory(gateway, "greedy-1");
        List<HeldStreams> tenants = List.of(greedy(gateway, 0), greedy(gateway, 1));
        return () -> {
            for (String method : List.of("GetNodes", "GetLeader")) { // Small replies fill the remainder.
                for (int number = 0; number < tenants.size(); number++) {
                    HeldStreams streams = tenants.get(number);
                    Map<String, String> token =
                            Map.ofEntries(HeldStreams.bearer(MemoryBudgetIT.greedy(gateway, number)));
                    streams.closeReasons().clear();
                    while (streams.closeReasons().isEmpty()) {
                        streams.open(
                                HeldStreams.StreamSpec.halfClosed("GatewayService/" + method, token, new byte[0]), 1);
                    }
                    streams.dropIdleConnection();
                }
            }
            assertThat(tenants.get(1).closeReasons()).containsKey(EXHAUSTED);
        };
    }

    private MemberChannel register(MemberChannel channel, int id, long incarnation) {
        open.push(channel);
        NodeCalls.register(channel, id, incarnation);
        return channel;
    }

    private void assertRollingRestart(RunningGateway gateway, int count, Executable takeEverything) throws Throwable {
        List<MemberChannel> nodes = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            nodes.add(register(NodeCalls.node(gateway, id), id, 1));
        }
        takeEverything.execute();
        for (int id = 1; id <= count; id++) {
            try (MemberChannel old = nodes.removeFirst()) {
                NodeCalls.leave(old, id, request -> request.setIncarnation(1));
            }
            takeEverything.execute();
            nodes.add(register(NodeCalls.node(gateway, id), id, 2));
        }
        assertThat(NodeCalls.listed(nodes.getFirst())).hasSize(count);
    }

    private static void awaitAlarm(RunningGateway gateway, String type) {
        await().untilAsserted(() ->
                assertThat(ConsoleHttp.scrape(gateway)).containsPattern("rollcall_alarm.*" + type + ".*} 1"));
    }

    @Test
    @Tag("long")
    void i4_twentyNodes_restart_besideTwoTenantsWithUnreadReplies() throws Throwable {
        GatewayProcess gateway = startWithOneGibibyte(2);

        assertRollingRestart(gateway, 20, unreadReplies(gateway));

        awaitAlarm(gateway, "memory_budget");
    }

    @Test
    @Tag("long")
    void i4_aStoppedTenant_startsItsEightyEnrolledMachines_andRevokesOne() throws Throwable {
        GatewayProcess gateway = startWithOneGibibyte(2);
        AdminCli admin = AdminCli.at(gateway);
        List<Reply> machines = enroll(gateway, "shop", 80);
        unreadReplies(gateway).execute();

        for (int id = 0; id < 80; id++) {
            assertThat(NodeCalls.listed(register(machines.get(id).connect(gateway), id, 1)))
                    .hasSize(id + 1);
        }
        admin.ok("node revoke shop 0 --reason stolen --yes");
        admin.ok("join-token create shop");
    }

    @ParameterizedTest
    @CsvSource({"4, 16000, 10000", "3, 10241, 10000", "500, 1, 10"})
    @Tag("long")
    void i4_incompleteRequests_doNotExhaustDirectMemory(int parts, int partBytes, int maxStreams) throws Throwable {
        GatewayProcess gateway = startWithOneGibibyte(6);
        for (int number = 0; number < 6; number++) {
            HeldStreams streams = greedy(gateway, number);
            while (streams.closeReasons().isEmpty() && streams.stillOpen() < maxStreams) {
                streams.openIncomplete(parts, partBytes);
            }
            assertThat(streams.closeReasons().keySet()).isSubsetOf(EXHAUSTED, "RESOURCE_EXHAUSTED REQUEST_BUFFER_FULL");
        }

        assertRollingRestart(gateway, 20, () -> {});
        System.out.println("With incomplete requests: " + ProcessMemory.of(gateway));
        assertThat(ConsoleHttp.scrape(gateway)).doesNotContainPattern("rollcall_alarm.*direct_memory.*} 1");
    }

    @Test
    void i4_aSmallTenant_reconnects_besideATenantThatTakesAllConnections() throws Throwable {
        assertReconnects(9, 160);
    }

    @Test
    @Tag("long")
    void i4_twentyNodes_reconnect_besideATenantThatTakesAllConnections() throws Throwable {
        assertReconnects(20, 1_000);
    }

    private void assertReconnects(int nodes, int maxConnections) throws Throwable {
        RunningGateway gateway =
                builder(nodes, 1).options("--max-connections=" + maxConnections).start();
        open.push(gateway);
        DevCredentials greedy = MemoryBudgetIT.greedy(gateway, 0);

        assertRollingRestart(gateway, nodes, () -> {
            HeldStreams connection;
            do {
                connection = greedy(gateway, 0);
                connection.open(Kind.HEALTH_WATCH.streamSpec(Map.ofEntries(HeldStreams.bearer(greedy))), 1);
                connection.drain();
            } while (connection.closeReasons().isEmpty());
            assertThat(connection.closeReasons()).containsOnlyKeys("RESOURCE_EXHAUSTED TOO_MANY_CONNECTIONS");
            connection.close();
        });

        awaitAlarm(gateway, "connection_budget");
    }

    /**
     * The rows without teams are the control. There, the same namespaces count as twenty tenants, and exhaust the
     * reserve.
     */
    @ParameterizedTest
    @CsvSource({
        "TOO_MANY_CONNECTIONS, true",
        "TOO_MANY_CONNECTIONS, false",
        "MEMORY_BUDGET_EXHAUSTED, true",
        "MEMORY_BUDGET_EXHAUSTED, false"
    })
    @Tag("long")
    void i4_clustersRestart_besideATeamWithTwentyGreedyNamespaces(String reason, boolean hasTeams) throws Exception {
        boolean isMemory = EXHAUSTED.endsWith(reason);
        GatewayProcess gateway = builder(1, 0)
                .enrollment()
                .options("--max-connections=1200")
                .startProcess(new GatewayJvm().heap(isMemory ? "256m" : "683m"));
        open.push(gateway);
        List<Reply> greedy = new ArrayList<>();
        for (int number = 0; number < 20; number++) {
            greedy.addAll(enroll(gateway, "ml-ci" + number, 1));
        }
        List<Reply> otherTeam = enroll(gateway, "web-shop", 20);
        List<Reply> sameTeam = enroll(gateway, "ml-db", 3);
        List<List<MemberChannel>> running = List.of(start(gateway, otherTeam, 1), start(gateway, sameTeam, 1));
        assertThat(running).extracting(List::size).containsExactly(20, 3);
        if (hasTeams) {
            AdminCli.at(gateway).ok("team create ml --max-namespaces 50 --adopt");
            AdminCli.at(gateway).ok("team create web --adopt");
        }

        for (List<MemberChannel> cluster : running) {
            for (int id = 0; id < cluster.size(); id++) {
                NodeCalls.leave(cluster.get(id), id, request -> request.setIncarnation(1));
                cluster.get(id).close();
            }
        }
        int held = 0;
        for (Reply machine : greedy) {
            held += openUntilRefused(gateway, machine, isMemory ? HeldStreams.STREAMS_PER_CONNECTION : 1, reason);
        }
        int ofOtherTeam = start(gateway, otherTeam, 2).size();
        int ofSameTeam = start(gateway, sameTeam, 2).size();

        System.out.printf(
                "%s, teams %s: beside %d streams, %d of 20 and %d of 3 nodes restarted%n",
                reason, hasTeams, held, ofOtherTeam, ofSameTeam);
        assertThat(ofSameTeam).isEqualTo(3);
        if (hasTeams) {
            assertThat(ofOtherTeam).isEqualTo(20);
            // A namespace without a team can take the rest of the common pool. The team then gets no further share.
            openUntilRefused(
                    gateway,
                    enroll(gateway, "large", 1).getFirst(),
                    isMemory ? HeldStreams.STREAMS_PER_CONNECTION : 1,
                    reason);
            assertThat(AdminCli.at(gateway).run("namespace create ml-more").err())
                    .contains("its part of the reserve");
            AdminCli.at(gateway).ok("team create docs");
            AdminCli.at(gateway).ok("namespace create docs-site");
        } else {
            assertThat(ofOtherTeam).isLessThanOrEqualTo(8);
        }
    }

    /** The cluster of twelve nodes is too large for the reserve, so it needs the common pool. */
    @Test
    void i4_aTeam_leavesHalfOfTheCommonPool_evenIfItAdoptsConnections() throws Exception {
        RunningGateway gateway =
                builder(1, 0).enrollment().options("--max-connections=120").start();
        open.push(gateway);
        AdminCli.at(gateway).ok("team create web");
        List<Reply> shop = enroll(gateway, "web-shop", 12);
        Reply greedy = enroll(gateway, "ml-ci", 1).getFirst();
        start(gateway, enroll(gateway, "ml-db", 12), 1);
        AdminCli.at(gateway).ok("team create ml --adopt");

        // The common pool has 64 connections. The team gets 32, of which ml-db holds 4, and each namespace has 8.
        assertThat(openUntilRefused(gateway, greedy, 1, "TOO_MANY_CONNECTIONS")).isEqualTo(36);
        assertThat(start(gateway, shop, 1)).hasSize(12);
    }

    private static List<Reply> enroll(RunningGateway gateway, String namespace, int nodes) throws Exception {
        AdminCli admin = AdminCli.at(gateway);
        admin.ok("namespace create " + namespace + " --set node-timeout=1h");
        JoinToken token =
                JoinToken.parse(admin.ok("join-token create " + namespace + " --uses " + nodes + " --node-ids 0-99")
                        .out());
        List<Reply> machines = new ArrayList<>();
        while (machines.size() < nodes) {
            machines.add(await().until(
                            () -> new EnrollmentClient(namespace).enroll(gateway, token),
                            reply -> reply.status() == 200));
        }
        return machines;
    }

    /** Registers each machine once, and returns the connections of those that the budget admits. */
    private List<MemberChannel> start(RunningGateway gateway, List<Reply> machines, long incarnation) throws Exception {
        List<MemberChannel> started = new ArrayList<>();
        for (int id = 0; id < machines.size(); id++) {
            try {
                started.add(register(machines.get(id).connect(gateway), id, incarnation));
            } catch (StatusRuntimeException refused) {
                assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                open.pop().close();
            }
        }
        return started;
    }

    /** Opens connections with this many streams each, and returns the number of streams that stay open. */
    private int openUntilRefused(RunningGateway gateway, Reply machine, int streams, String reason) throws Exception {
        DevCredentials node = new DevCredentials(
                new Credential(machine.key().getPrivate(), machine.certificate()), machine.field("token"));
        int held = 0;
        HeldStreams connection;
        do {
            connection = new HeldStreams(gateway, node);
            open.push(connection);
            connection.open(Kind.HEALTH_WATCH.streamSpec(Map.ofEntries(HeldStreams.bearer(node))), streams);
            connection.drain();
            held += connection.stillOpen();
        } while (connection.closeReasons().isEmpty());
        assertThat(connection.closeReasons()).containsOnlyKeys("RESOURCE_EXHAUSTED " + reason);
        if (connection.stillOpen() == 0) {
            connection.close();
        }
        return held;
    }
}
