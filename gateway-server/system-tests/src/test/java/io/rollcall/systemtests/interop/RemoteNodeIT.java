package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.TestNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code rollcall register} on another host than the gateway. */
@Tag("long")
class RemoteNodeIT {
    @Test
    void theDefaultAddress_isReachable_andLoopbackFromAnotherHostIsAnIssue(@TempDir Path dir) throws Exception {
        try (TestNetwork network = new TestNetwork();
                InProcessGateway gateway =
                        GatewayBuilder.in(dir).options("--host=0.0.0.0").start()) {
            TestNetwork.Host host = network.add();
            assertThat(gateway.consoleUrl()).startsWith("https://localhost:");
            ConsoleHttp console = new ConsoleHttp(gateway);
            console.signIn("admin", gateway.consolePassword());
            String target = "--target=" + network.balancerAddress() + ":" + gateway.port();

            try (ChildProcess remote = register(host.exec(), gateway, 1, target);
                    ChildProcess local = register(List.of(), gateway, 2, target, "--ip=127.0.0.1")) {
                remote.awaitLine("staying registered");
                local.awaitLine("staying registered");
                assertThat(console.page("/namespaces/alpha"))
                        .contains(host.address() + ":5000")
                        .doesNotContain("loopback", "0.0.0.0");
            }

            try (ChildProcess remote = register(host.exec(), gateway, 3, target, "--ip=127.0.0.1")) {
                remote.awaitLine("staying registered");
                assertThat(console.page("/namespaces/alpha"))
                        .contains("node 3 advertises the loopback address 127.0.0.1");
                remote.terminate();
                assertThat(console.page("/namespaces/alpha")).doesNotContain("loopback");
            }
        }
    }

    private static ChildProcess register(List<String> wrapper, InProcessGateway gateway, int id, String... options) {
        Path credentials = gateway.certs().namespace("alpha").nodeDirectory(id);
        List<String> arguments =
                new ArrayList<>(List.of("register", "--server-name=localhost", "--credentials=" + credentials));
        arguments.addAll(List.of(options));
        return ChildProcess.rollcall(wrapper, List.of(), Map.of(), arguments.toArray(String[]::new));
    }
}
