package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.cli.Main;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests who may run {@code rollcall volume recover}, and follows the advice of each refusal. */
class RecoveryAdmissionIT {
    private final List<Member> members = new ArrayList<>();
    private GatewayBuilder builder;
    private EnrollingGateway admin;
    private String namespace;

    @TempDir
    private Path dir;

    /** A supervisor in this JVM. Its server's data is the list of the roles in which it has started. */
    private final class Member {
        final StringWriter log = new StringWriter();
        final Path volume;
        final Thread thread;

        Member(Path volume) {
            this.volume = volume;
            String[] arguments = {
                "run",
                "--volume=" + volume,
                "--credentials=" + volume.resolve("credentials"),
                "--address=127.0.0.1:" + (7001 + members.size()),
                "--members=1,2,3",
                "--position=echo 1",
                "--check-interval=1s",
                "--check=test -s $ROLLCALL_DATA/roles && test ! -e $ROLLCALL_DATA/broken",
                "--",
                "sh",
                "-c",
                "echo $ROLLCALL_ROLE >>$ROLLCALL_DATA/roles; exec sleep 600"
            };
            thread = new Thread(() -> Main.run(new PrintWriter(log), new PrintWriter(log), arguments));
            members.add(this);
            thread.start();
        }

        void awaitLog(String text) {
            await().untilAsserted(() -> assertThat(log.toString()).contains(text));
        }

        void stop() throws InterruptedException {
            thread.interrupt();
            thread.join();
        }
    }

    @BeforeEach
    void startGateway() throws Exception {
        builder = GatewayBuilder.in(dir).options(AdminCli.TOKEN_OPTION);
        admin = EnrollingGateway.start(builder);
        builder.port(admin.gateway().port())
                .options("--enroll-port=" + admin.gateway().enrollAddress().replaceFirst(".*:", ""));
        namespace = admin.newNamespace();
    }

    @AfterEach
    void stop() throws InterruptedException {
        stopMembers();
        admin.close();
    }

    @Test
    @Tag("e2e")
    void s4_aNewVolume_recoversOnlyWithAMembersId() throws Exception {
        formAndStopCluster();

        String advice = refusal(withData(volumeFor(3)), "--epoch=1");

        assertThat(advice).contains("no record that node 3 has been a member");
        recover(withData(enroll(advised(advice, "join-token").replace("ID", "2"))), "--epoch=1");
        awaitStatus("down, 0 of 2");
    }

    @Test
    @Tag("e2e")
    void s4_aNodeOutsideTheMembersList_isRefused_evenIfItHasClaimedToBeAMember() throws Exception {
        start(volumeFor(1), "1 of 1");
        Member member = start(volumeFor(2), "2 of 2");
        stopMembers();
        joinAndLeave(9);
        Path outsider = withData(volumeFor(9));
        admin.close();
        admin = EnrollingGateway.start(builder);

        assertThat(refusal(outsider, "--epoch=1")).contains("no record that a member has listed node 9");
        recover(member.volume);
    }

    @Test
    void s4_anEphemeralNode_isRefused_evenWithTheIdOfAFormerMember() throws Exception {
        formAndStopCluster();
        administer("node remove NAMESPACE 1 --yes");

        String advice =
                refusal(withData(enroll("join-token create NAMESPACE --ephemeral --node-ids 1-1")), "--epoch=1");

        assertThat(advice).contains("node 1 is ephemeral");
        recover(withData(enroll(advised(advice, "join-token").replace("ID", "2"))), "--epoch=1");
    }

    @Test
    @Tag("long")
    void s4_membersThatARecoveryStops_stayExpected_andAWaitingReplacementJoins() throws Exception {
        Member one = start(volumeFor(1), "1 of 1");
        Member two = start(volumeFor(2), "2 of 2");
        start(volumeFor(3), "3 of 3").stop();
        two.stop();
        Files.createFile(one.volume.resolve("data/broken"));
        awaitStatus("down, 0 of 3");
        Member replacement = new Member(volumeFor(3));
        replacement.awaitLog("waiting for node");

        recover(two.volume);

        one.awaitLog("has ended this node's cluster");
        one.stop();
        awaitStatus("down, 0 of 3");
        assertThat(ConsoleHttp.scrape(admin.gateway()))
                .contains("rollcall_health{health=\"down\",namespace=\"" + namespace + "\"} 1.0");
        start(two.volume, "degraded, 2 of 3");
    }

    @Test
    @Tag("e2e")
    void s4_aMemberThatARestoredGatewayHasNeverSeen_recoversAfterAReset() throws Exception {
        start(volumeFor(1), "1 of 1");
        String backup = dir.resolve("backup.zip").toString();
        BackupCommands.run(0, builder, "backup", backup);
        Path volume = start(volumeFor(2), "2 of 2").volume;
        stopMembers();
        admin.close();
        Files.move(dir.resolve("data"), dir.resolve("old-data"));
        BackupCommands.run(0, builder, "restore", backup);
        admin = EnrollingGateway.start(builder);
        enroll("join-token create NAMESPACE --node-id 2", volume);
        administer("node evict NAMESPACE 1 --yes"); // Instead of waiting until the restored lease expires.

        String advice = refusal(volume);

        assertThat(advice).contains("no record that node 2 has been a member");
        administer(advised(advice, "cluster reset") + " --yes");
        recover(volume);
        start(volume, "degraded, 1 of 2");
        awaitRoles(volume, "join\nforce");
    }

    @Test
    @Tag("e2e")
    void s4_aMember_staysKnown_afterAMistakenReset_anEmptyCluster_andAGatewayRestart() throws Exception {
        start(volumeFor(1), "1 of 1");
        Member two = start(volumeFor(2), "2 of 2");
        administer("cluster reset NAMESPACE --force --reason mistake --yes");
        two.awaitLog("has ended this node's cluster");
        stopMembers();
        start(volumeFor(3), "1 of 1").stop();
        admin.close();
        admin = EnrollingGateway.start(builder);

        assertThat(refusal(withData(volumeFor(4)), "--epoch=2")).contains("no record that node 4", "a member's volume");
        assertThat(refusal(two.volume)).contains("epoch 2 has a cluster", "--epoch");

        recover(two.volume, "--epoch=2");
        recover(two.volume);
        start(two.volume, "degraded, 1 of 3");
        awaitRoles(two.volume, "join\nforce");
    }

    /** Makes the nodes 1 and 2 members without the cost of supervisors. */
    private void formAndStopCluster() throws Exception {
        joinAndLeave(1);
        joinAndLeave(2);
    }

    private void joinAndLeave(int id) throws Exception {
        try (MemberChannel node = new EnrollmentClient(namespace)
                .enroll(admin.gateway(), admin.token(namespace, "node/" + id))
                .connect(admin.gateway())) {
            NodeCalls.joinWithDisk(node, id);
            NodeCalls.leave(node, id, request -> request);
        }
    }

    private Member start(Path volume, String status) {
        Member member = new Member(volume);
        member.awaitLog("the check passed");
        awaitStatus(status);
        return member;
    }

    private void stopMembers() throws InterruptedException {
        for (Member member : members) {
            member.stop();
        }
    }

    private void awaitStatus(String status) {
        AdminCli cli = AdminCli.at(admin.gateway());
        await().untilAsserted(
                        () -> assertThat(cli.run("status " + namespace).out()).contains(status));
    }

    private static void awaitRoles(Path volume, String roles) {
        await().untilAsserted(() -> assertThat(volume.resolve("data/roles")).hasContent(roles));
    }

    private String administer(String command) {
        return AdminCli.at(admin.gateway())
                .ok(command.replace("NAMESPACE", namespace))
                .out();
    }

    private Path volumeFor(int id) throws IOException {
        return enroll("join-token create NAMESPACE --node-id " + id);
    }

    private Path enroll(String tokenCommand) throws IOException {
        return enroll(tokenCommand, Files.createTempDirectory(dir, "volume"));
    }

    private Path enroll(String tokenCommand, Path volume) {
        String token = administer(tokenCommand).strip();
        AdminCli.Result result = AdminCli.run("enroll", "--credentials=" + volume.resolve("credentials"), token);
        assertThat(result.exitCode()).as("%s", result).isZero();
        return volume;
    }

    private static Path withData(Path volume) throws IOException {
        Files.writeString(Files.createDirectory(volume.resolve("data")).resolve("roles"), "backup\n");
        return volume;
    }

    private static void recover(Path volume, String... options) {
        AdminCli.Result result = AdminCli.run("volume recover --yes " + volume, options);
        assertThat(result.exitCode()).as("%s", result).isZero();
    }

    private static String refusal(Path volume, String... options) {
        AdminCli.Result result = AdminCli.run("volume recover --yes " + volume, options);
        assertThat(result.exitCode()).as("%s", result).isEqualTo(1);
        return result.err();
    }

    private static String advised(String advice, String commandName) {
        Matcher command =
                Pattern.compile("'rollcall (" + commandName + " [^']+)'").matcher(advice);
        assertThat(command.find()).as(advice).isTrue();
        return command.group(1);
    }
}
