package io.rollcall.systemtests.admin;

import static io.rollcall.systemtests.harness.JvmSetup.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.protocol.JoinToken;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds the faults in a fleet of 150 namespaces, with only the commands that each output suggests. */
@Tag("long")
class LargeFleetCommandsIT {
    private static final List<String> TEAMS = List.of("data", "ml", "pay", "search", "web");
    private static final List<String> ON_DEAD_MACHINE = List.of("data-1", "pay-1", "search-1", "web-1");
    private static final String DEAD_MACHINE = "rack4-host7";
    private static final String SWEEP = "ml-2";
    private static final String STOPPED_SWEEP = "ml-3";

    @TempDir
    private Path dir;

    private EnrollingGateway gateway;
    private AdminCli cli;
    private final List<Member> members = new ArrayList<>();

    private record Member(MemberChannel channel, int id, boolean isDead) {}

    @AfterEach
    void stop() throws Exception {
        for (Member member : members) {
            member.channel().close();
        }
        gateway.close();
    }

    @Test
    void threeCommands_nameTheDeadMachine_itsClusters_andTheFailedRunWithItsCause() throws Exception {
        gateway = new EnrollingGateway(
                OperatedCluster.configure(GatewayBuilder.in(dir)).start());
        cli = AdminCli.at(gateway.gateway());
        createFleet();

        AdminCli.Result status = cli.ok("status");
        AdminCli.Result incidents = cli.ok("status --since 24h");
        AdminCli.Result events = cli.ok("status " + SWEEP + " --events");
        List.of(status, incidents, events, cli.ok("status " + STOPPED_SWEEP))
                .forEach(result -> System.out.println(result.out() + result.err()));

        assertThat(status.out().lines().skip(1).takeWhile(line -> !line.contains("healthy")))
                .filteredOn(line -> line.contains("(" + DEAD_MACHINE + ") stopped sending heartbeats"))
                .map(line -> line.split(" ", 2)[0])
                .containsExactlyInAnyOrderElementsOf(ON_DEAD_MACHINE);
        assertThat(status.out())
                .containsPattern("ml-1 +healthy +200 of 200")
                .containsPattern("14\\d more clusters are empty");
        assertThat(status.out().lines()).hasSizeLessThan(10);
        assertThat(status.err()).contains("rollcall status --since 24h");
        assertThat(incidents.out()).containsPattern(SWEEP + " .*ArithmeticException");
        assertThat(incidents.err()).contains("rollcall status NAMESPACE --events");
        assertThat(events.out()).containsSubsequence("(run seed-2)", "ArithmeticException", "(run seed-3)");
        assertThat(status.out()).containsPattern("ISSUE\n" + STOPPED_SWEEP + " +down .* reported a failure");
        assertThat(cli.ok("status " + STOPPED_SWEEP).out()).containsSubsequence("run seed-2", "ArithmeticException");
    }

    private void createFleet() throws Exception {
        for (String team : TEAMS) {
            cli.ok("team create " + team + " --max-namespaces 30");
            for (int i = 1; i <= 30; i++) {
                cli.ok("namespace create " + team + "-" + i + " --bootstrap-policy when-empty");
            }
        }
        startCluster("ml-1", 200);
        for (String name : ON_DEAD_MACHINE) {
            startCluster(name, 3);
        }
        runSweep(SWEEP, List.of("seed-1", "seed-2", "seed-3"));
        runSweep(STOPPED_SWEEP, List.of("seed-1", "seed-2"));
        for (int minutes = 0; minutes < 12; minutes += 3) {
            members.stream()
                    .filter(member -> !member.isDead())
                    .forEach(member -> NodeCalls.heartbeat(member.channel(), member.id(), member.id() + 100));
            gateway.gateway().elapse(Duration.ofMinutes(3));
        }
        for (String name : ON_DEAD_MACHINE) {
            await().until(() -> cli.ok("node list " + name + " --state failed --json")
                            .json()
                            .size()
                    == 1);
        }
    }

    private void startCluster(String name, int size) throws Exception {
        JoinToken token = gateway.token(name, size);
        for (int id = 1; id <= size; id++) {
            boolean isDead = id == 3 && ON_DEAD_MACHINE.contains(name);
            MemberChannel channel = new EnrollmentClient(name)
                    .named(isDead ? DEAD_MACHINE : name + "-host" + id)
                    .enroll(gateway.gateway(), token)
                    .connect(gateway.gateway());
            members.add(new Member(channel, id, isDead));
            NodeCalls.joinWithDisk(channel, id);
        }
    }

    /** The run seed-2 crashes. If another run follows, the cluster's present state says nothing about the crash. */
    private void runSweep(String name, List<String> runs) throws Exception {
        try (GatewayClient client = GatewayClient.builder()
                .enroll(gateway.token(name, 1).format(), dir.resolve(name))
                .build()) {
            for (String run : runs) {
                try (ClusterMember member =
                        client.join(NodeDescription.of("10.0.1.1", 5000).run(run))) {
                    member.reportReady(member.awaitStart(TIMEOUT), TIMEOUT);
                    if (run.equals("seed-2")) {
                        member.fail(new ArithmeticException());
                        await().until(() ->
                                cli.ok("status " + name + " --since 1h").out().contains("reported a failure"));
                    }
                }
            }
        }
    }
}
