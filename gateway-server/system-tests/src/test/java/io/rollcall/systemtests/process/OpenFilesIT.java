package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.Member;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.Calling;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sockets until the process has no file descriptor left: one alarm, no stack trace, nothing else blamed, and it is over
 * when they are gone. Planted bugs: no log filter (two stack traces a second); files blamed that could not be opened for
 * want of descriptors ("does it exist?"); an alarm that nobody clears.
 */
class OpenFilesIT {
    private static final String ALARM = "Alarms gateway: too many files are open in this process";
    private static final int LIMIT = 260;

    /** Each listener tries once a second. */
    private static final Duration SECONDS_OF_ERRORS = Duration.ofMillis(1_500);

    @TempDir
    private Path dir;

    private static Stream<String> printed(GatewayProcess gateway, String part) {
        return gateway.log().stream().filter(line -> line.contains(part));
    }

    private static void connect(List<Socket> sockets, int port, int howMany) throws IOException {
        for (int i = 0; i < howMany; i++) {
            sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
        }
    }

    @Test
    void areOneAlarm_blameNoFile_andPass() throws Exception {
        GatewayJvm limited =
                new GatewayJvm().wrappedIn(List.of(Tool.PRLIMIT.path(), "--nofile=" + LIMIT + ":" + LIMIT));
        List<Socket> sockets = new ArrayList<>();
        try (GatewayProcess gateway =
                GatewayBuilder.in(dir).options("--handshake-timeout", "2m").startProcess(limited)) {
            Member member = gateway.certs().namespace("alpha").node(1);
            try (MemberChannel early = new MemberChannel(gateway, member.credential(), member.token())) {
                assertThat(Calling.refusal(early.channel())).isEmpty();
                connect(sockets, gateway.port(), LIMIT);
                await().until(() -> printed(gateway, ALARM).findAny().isPresent());
                connect(sockets, URI.create(gateway.console()).getPort(), 5); // the other listener fails, too
                gateway.hangUp();
                await().until(() ->
                        printed(gateway, "SIGHUP: reading").findAny().isPresent());
                assertThat(Calling.refusal(early.channel()))
                        .as("what is open goes on")
                        .isEmpty();
                if (Boolean.getBoolean("rollcall.all")) {
                    Thread.sleep(SECONDS_OF_ERRORS.toMillis());
                }
            } finally {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
            await().until(() -> printed(gateway, "all is well again (before: too many files")
                    .findAny()
                    .isPresent());
            await().until(() -> printed(
                            gateway, "beta: the current trust bundle, revocation list and token keys are in force")
                    .findAny()
                    .isPresent());
            try (MemberChannel late = new MemberChannel(gateway, member.credential(), member.token())) {
                assertThat(Calling.refusal(late.channel())).isEmpty();
            }
            assertThat(printed(gateway, ALARM)).hasSize(1);
            assertThat(gateway.log())
                    .noneMatch(line -> line.startsWith("\tat "))
                    .noneMatch(line -> line.contains("does it exist"))
                    .noneMatch(line -> line.contains("cannot be used"))
                    .noneMatch(line -> line.contains("Too many open files"));
        }
    }
}
