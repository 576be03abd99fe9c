package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.server.CrashingGateway;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.Script;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the verification of the audit logs of three gateways that owned a namespace in turn. The first gateway is
 * killed between recording a change and committing it. The middle gateway stops before the last gateway starts.
 */
class ClusterAuditIT {
    private static final String PEER_PORT = "--peer-port=0";

    private static Log crashed;
    private static Log middle;
    private static Log last;

    /** The data directory, id and latest address of a gateway. */
    private record Log(Path dataDir, String id, String address) {
        /** Waits until the gateway has published its address, and has recorded the given gateways. */
        static Log of(RunningGateway gateway, Log... others) {
            AuditLines audit = new AuditLines(gateway.dataDir());
            for (Log other : others) {
                audit.await("cluster-member", record -> hasAddress(record, other.address));
            }
            JsonNode own = audit.await("cluster-member", record -> hasAddress(record, gateway.target()));
            return new Log(gateway.dataDir(), own.path("gateway").asText(), gateway.target());
        }

        private static boolean hasAddress(JsonNode record, String address) {
            return record.path("address").asText().equals(address);
        }

        String missing() {
            return "the log of gateway " + id + " (" + address + ") is missing";
        }
    }

    @BeforeAll
    static void ownInTurn(@TempDir Path dir) throws Exception {
        GatewayJvm crashing = new GatewayJvm()
                .main(CrashingGateway.class)
                .environment(Map.of(CrashingGateway.CRASH_AT, CrashingGateway.Point.BEFORE_WRITE + ":2"));
        GatewayBuilder third;
        try (GatewayProcess a = first(dir, PEER_PORT).startProcess(crashing);
                InProcessGateway b = GatewayPair.startFrozen(second(a, dir, PEER_PORT));
                MemberChannel forwarded = node(b, 1);
                MemberChannel blocked = node(a, 2)) {
            middle = Log.of(b);
            register(forwarded, 1, 11);
            CompletableFuture<?> reply = CompletableFuture.runAsync(() -> register(blocked, 2, 22));
            a.process().awaitLine(CrashingGateway.BLOCKED);
            a.process().kill();
            assertThatThrownBy(reply::join).hasMessageContaining("UNAVAILABLE");
            a.process().exitCode();
            register(forwarded, 1, 12);
            b.shutDown();
            third = second(a, dir.resolve("third"), PEER_PORT);
        }
        try (InProcessGateway c = third.start();
                InProcessGateway restarted = first(dir, PEER_PORT).start();
                MemberChannel node = node(c, 3)) {
            register(node, 3, 33);
            crashed = Log.of(restarted);
            last = Log.of(c, crashed);
            Log.of(restarted, last);
            restarted.shutDown();
            c.shutDown();
        }
    }

    private static List<JsonNode> changesOfRevision(Log log, long revision) {
        return new AuditLines(log.dataDir)
                .of("change", record -> record.at("/changes/0/revision").asLong() == revision);
    }

    @Test
    void d2_aKillBetweenARecordAndItsCommit_leavesLogsThatVerify() throws Exception {
        assertThat(changesOfRevision(crashed, 4)).as("the uncommitted change").hasSize(1);
        assertThat(changesOfRevision(middle, 4)).as("the committed change").hasSize(1);
        assertThat(Script.output("rollcall-gateway audit verify", crashed.dataDir, middle.dataDir, last.dataDir))
                .contains("The audit logs are consistent with each other.", crashed.id, middle.id, last.id);
    }

    private static void assertNamed(Log missing, Log one, Log other) throws Exception {
        Script.Result result = Script.run("rollcall-gateway audit verify", one.dataDir, other.dataDir);
        assertThat(result.output()).contains(missing.missing()).doesNotContain("in none of the logs");
        assertThat(result.exit()).isOne();
    }

    @Test
    void theMissingLogOfTheFirstOwner_whichCrashed_isNamed() throws Exception {
        assertNamed(crashed, middle, last);
    }

    @Test
    @Tag("long")
    void theMissingLogOfALaterOwner_isNamed_evenIfADirectoryIsGivenTwice() throws Exception {
        assertNamed(middle, crashed, last);
        assertNamed(last, crashed, middle);
        assertNamed(middle, last, last);
    }

    @Test
    @Tag("long")
    void aLogThatIsOmittedOnPurpose_isOnlyMentioned() throws Exception {
        assertThat(Script.output("rollcall-gateway audit verify", last.dataDir))
                .contains("Not checked: " + crashed.missing(), "Not checked: " + middle.missing());
        assertThat(Script.output(
                        "rollcall-gateway audit verify", crashed.dataDir, last.dataDir, "--without", middle.id))
                .contains("Not checked: " + middle.missing(), "consistent with each other");
    }
}
