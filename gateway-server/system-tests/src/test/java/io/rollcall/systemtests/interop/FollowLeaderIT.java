package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the complete program of docs/guides/clients.md. The Python client's tests run the one in Python. */
class FollowLeaderIT {
    private static final Path EXAMPLES = Checkout.path("gateway-client/examples");

    @Test
    void theGuide_showsTheWholeProgram() throws IOException {
        assertThat(Checkout.path("docs/guides/clients.md"))
                .content()
                .contains(Files.readString(EXAMPLES.resolve("FollowLeader.java")));
    }

    @Test
    @Tag("long")
    void theJavaProgram_followsAPeerToItsNewAddress_andTheLeadersDeparture(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                ChildProcess first = start(gateway, 1)) {
            first.awaitLine("leader: node 1");
            try (ChildProcess second = start(gateway, 2)) {
                await().until(() -> addressesReachedBy(first) == 1);
                second.kill();
            }
            try (ChildProcess restarted = start(gateway, 2)) {
                await().until(() -> addressesReachedBy(first) == 2);
                restarted.awaitLine("leader: node 1");
                first.terminate();
                restarted.awaitLine("leader: none");
            }
        }
    }

    private static long addressesReachedBy(ChildProcess first) {
        return first.lines().stream()
                .filter(line -> line.matches("peer 2 at .*: hello, node 1"))
                .distinct()
                .count();
    }

    private static ChildProcess start(InProcessGateway gateway, int id) {
        return ChildProcess.java(
                Checkout.path("gateway-client/cli/target/lib") + "/*",
                EXAMPLES.resolve("FollowLeader.java").toString(),
                List.of(
                        gateway.target(),
                        gateway.certs().namespace("alpha").nodeDirectory(id).toString()));
    }
}
