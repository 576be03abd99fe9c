package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backs up a gateway, replaces member 3, restores the backup, and follows the advice for the refused member. */
@Tag("long")
class RestoredGatewayIT {
    private static final Pattern COMMAND_IN_LOG = Pattern.compile("run 'rollcall (join-token create [^']+)'");
    private static final Pattern COMMAND_ON_PAGE =
            Pattern.compile("run <code class=\"command\">rollcall (join-token create [^<]+)</code>");

    private final List<ChildProcess> members = new ArrayList<>();
    private GatewayBuilder builder;
    private EnrollingGateway admin;
    private String namespace;
    private String lostToken;
    private ChildProcess replacement;

    @TempDir
    private Path dir;

    @BeforeEach
    void replaceMember3AndRestore() throws Exception {
        builder =
                GatewayBuilder.in(dir).options(AdminCli.TOKEN_OPTION, "--heartbeat-interval=5s", "--node-timeout=30s");
        admin = EnrollingGateway.start(builder);
        builder.port(admin.gateway().port())
                .options("--enroll-port=" + admin.gateway().enrollAddress().replaceFirst(".*:", ""));
        namespace = admin.newNamespace();
        run("first", 7001, tokenFor(1));
        awaitReady("first", 1, 7001);
        ChildProcess old = run("old", 7003, tokenFor(3));
        awaitReady("old", 3, 7003);
        String backup = dir.resolve("backup.zip").toString();
        BackupCommands.run(0, builder, "backup", backup);

        old.terminate();
        lostToken = tokenFor(3);
        replacement = run("new", 7004, lostToken);
        awaitReady("new", 3, 7004);

        admin.close();
        Files.move(dir.resolve("data"), dir.resolve("old-data"));
        BackupCommands.run(0, builder, "restore", backup);
        admin = EnrollingGateway.start(builder);
    }

    @AfterEach
    void stop() throws Exception {
        for (ChildProcess member : members) {
            member.terminateIfAlive();
        }
        admin.close();
    }

    @Test
    void e1_theAdvice_readmitsTheRunningMember_andLocksOutTheOldDisk() throws Exception {
        ConsoleHttp console = new ConsoleHttp(admin.gateway());
        console.signIn(
                "admin",
                Files.readString(dir.resolve("old-data/console-admin-password")).strip());
        String path = "/namespaces/" + namespace + "/nodes/3";
        String page = await().until(() -> console.page(path), text -> text.contains("KEY_NOT_ENROLLED"));
        assertThat(page).contains("as after a restore").doesNotContain("stop the client", "empty credentials");
        String command = advisedCommand(COMMAND_ON_PAGE, page);
        String withPlaceholder = command.replace(namespace, "NAMESPACE");
        replacement.awaitText(withPlaceholder);
        assertThat(AdminCli.run("doctor", credentials("new")).out())
                .contains(withPlaceholder, "any other machine with that ID");

        assertThat(AdminCli.run("enroll", credentials("new"), createToken(command))
                        .out())
                .startsWith("enrolled node/3");

        awaitReady("new", 3, 7004);
        assertThat(dir.resolve("new/data/roles")).hasContent("join");
        assertThat(console.page(path)).doesNotContain("h-problem");
        run("old", 7003, tokenFor(3)).awaitText("key was replaced or revoked");
        assertThat(dir.resolve("old/data/roles")).hasContent("join");
        awaitReady("new", 3, 7004);
    }

    @Test
    void e1_aRestart_readmitsTheMemberWithItsData_onlyWithAnUnusedTokenForItsId() throws Exception {
        replacement.terminate();
        String key = Files.readString(dir.resolve("new/credentials/key.pem"));
        refusal(lostToken, "join_token_unknown");
        refusal(tokenFor(4), "key_in_use");
        String advice = refusal(admin.token(namespace, 1).format(), "identity_in_use");

        run("new", 7004, createToken(advisedCommand(COMMAND_IN_LOG, advice)));

        awaitReady("new", 3, 7004);
        await().untilAsserted(() ->
                assertThat(dir.resolve("new/data/roles")).content().startsWith("join\nrestart\n"));
        assertThat(dir.resolve("new/credentials/key.pem")).hasContent(key);
    }

    /** The renewal could reveal that the machine was replaced, so the shorter wait for an outage must not apply. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void s2_aRefusedMember_doesNotStartItsServer_whileItsRenewalIsUndecided(boolean isAnotherGatewayDown)
            throws Exception {
        replacement.terminate();
        Path state = dir.resolve("new/credentials/enrollment.json");
        String enrollPort = admin.gateway().enrollAddress().replaceFirst(".*:", ":");
        try (Socket closedPort = new Socket()) {
            closedPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Files.writeString(state, Files.readString(state).replace(enrollPort, ":" + closedPort.getLocalPort()));
            String targets =
                    admin.gateway().target() + (isAnotherGatewayDown ? ",localhost:" + closedPort.getLocalPort() : "");

            run("new", 7004, Map.of("ROLLCALL_TARGET", targets)).awaitText("refuses the credentials of node/3");

            await().during(Duration.ofSeconds(15))
                    .untilAsserted(
                            () -> assertThat(dir.resolve("new/data/roles")).hasContent("join"));
        }
    }

    private String refusal(String token, String reason) throws Exception {
        ChildProcess member = run("new", 7004, token);
        String message = member.awaitLine("rollcall: cannot verify the enrollment");
        assertThat(message).contains(reason);
        member.terminate();
        return message;
    }

    private static String advisedCommand(Pattern pattern, String advice) {
        Matcher command = pattern.matcher(advice);
        assertThat(command.find()).as(advice).isTrue();
        return command.group(1);
    }

    private String createToken(String command) {
        String output = AdminCli.at(admin.gateway()).ok(command).out();
        return Pattern.compile("rollcall1\\.\\S+")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    private String tokenFor(int id) throws Exception {
        return admin.token(namespace, "node/" + id).format();
    }

    private String credentials(String volume) {
        return "--credentials=" + dir.resolve(volume).resolve("credentials");
    }

    private ChildProcess run(String volume, int port, String token) throws IOException {
        return run(volume, port, Map.of("ROLLCALL_JOIN_TOKEN", token));
    }

    /** The server's data is the list of the roles in which it has started. */
    private ChildProcess run(String volume, int port, Map<String, String> environment) throws IOException {
        ChildProcess member = ChildProcess.rollcall(
                List.of(),
                List.of(),
                environment,
                "run",
                credentials(volume),
                "--volume=" + Files.createDirectories(dir.resolve(volume)),
                "--address=127.0.0.1:" + port,
                "--members=1,2,3",
                "--check-interval=1s",
                "--check=test -s $ROLLCALL_DATA/roles",
                "--",
                "sh",
                "-c",
                "echo $ROLLCALL_ROLE >>$ROLLCALL_DATA/roles; exec sleep 600");
        members.add(member);
        return member;
    }

    private void awaitReady(String volume, int id, int port) throws Exception {
        await().untilAsserted(() ->
                assertThat(dir.resolve(volume + "/rollcall-state")).content().contains("MEMBER"));
        try (GatewayClient reader = GatewayClient.builder()
                .enroll(admin.token(namespace, "reader/test").format(), dir.resolve("reader"))
                .build()) {
            await().until(() -> reader.nodes()
                    .find(id)
                    .filter(node -> node.port() == port && !node.joining())
                    .isPresent());
        }
    }
}
