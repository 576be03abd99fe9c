package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens connections until the gateway runs out of file descriptors. The gateway must raise a single alarm, log no stack
 * traces or misleading errors, and recover when the connections close.
 */
@Tag("long")
class OpenFilesIT {
    private static final String ALARM = "Alarms gateway: too many files are open in this process";
    private static final int LIMIT = 260;

    /**
     * How long the test waits for the gateway to retry a failed {@code accept} call on each listening socket. The
     * gateway retries once per second.
     */
    private static final Duration ACCEPT_RETRY_WAIT = Duration.ofMillis(1_500);

    @TempDir
    private Path dir;

    private static Stream<String> logLines(GatewayProcess gateway, String part) {
        return gateway.log().stream().filter(line -> line.contains(part));
    }

    private static void connect(List<Socket> sockets, int port, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
        }
    }

    @Test
    void runningOutOfDescriptors_raisesOneAlarm_logsNoMisleadingErrors_andRecovers() throws Exception {
        GatewayJvm limited =
                new GatewayJvm().wrappedIn(List.of(Tool.PRLIMIT.path(), "--nofile=" + LIMIT + ":" + LIMIT));
        List<Socket> sockets = new ArrayList<>();
        try (GatewayProcess gateway = GatewayBuilder.in(dir).startProcess(limited)) {
            DevCredentials credentials = gateway.certs().namespace("alpha").node(1);
            try (MemberChannel existingChannel =
                    new MemberChannel(gateway, credentials.credential(), credentials.token())) {
                assertThat(StatsCalls.refusal(existingChannel.channel())).isEmpty();
                connect(sockets, gateway.port(), LIMIT);
                await().until(() -> logLines(gateway, ALARM).findAny().isPresent());
                // Connect to the console port as well, so that accept() fails on both listening sockets.
                connect(sockets, URI.create(gateway.consoleUrl()).getPort(), 5);
                Files.writeString(gateway.certs().dir().resolve("beta/ca.pem"), "\n", StandardOpenOption.APPEND);
                gateway.sendSighup();
                await().until(() ->
                        logLines(gateway, "SIGHUP: reloading").findAny().isPresent());
                assertThat(StatsCalls.refusal(existingChannel.channel()))
                        .as("existing connections keep working")
                        .isEmpty();
                Thread.sleep(ACCEPT_RETRY_WAIT);
            } finally {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
            await().until(() -> logLines(gateway, "alarm cleared (was: too many files")
                    .findAny()
                    .isPresent());
            // The first such line is from the start.
            await().until(() ->
                    logLines(gateway, "beta: loaded the trust bundle").count() == 2);
            try (MemberChannel newChannel = new MemberChannel(gateway, credentials.credential(), credentials.token())) {
                assertThat(StatsCalls.refusal(newChannel.channel())).isEmpty();
            }
            assertThat(logLines(gateway, ALARM)).hasSize(1);
            assertThat(gateway.log())
                    .noneMatch(line -> line.startsWith("\tat "))
                    .noneMatch(line -> line.contains("check that the file exists"))
                    .noneMatch(line -> line.contains("cannot be used"))
                    .noneMatch(line -> line.contains("Too many open files"));
        }
    }
}
