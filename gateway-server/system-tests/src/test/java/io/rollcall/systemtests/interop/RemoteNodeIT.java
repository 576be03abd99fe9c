package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.systemtests.harness.TestNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code rollcall register} and {@code rollcall run} on another host than the gateway. */
@Tag("long")
class RemoteNodeIT {
    @Test
    void theDefaultAddress_isReachable_andLoopbackIsAnIssueWhileANodeIsRemote(@TempDir Path dir) throws Exception {
        try (TestNetwork network = new TestNetwork();
                InProcessGateway gateway =
                        GatewayBuilder.in(dir).options("--host=0.0.0.0").start()) {
            TestNetwork.Host host = network.add();
            assertThat(gateway.consoleUrl()).startsWith("https://localhost:");
            ConsoleHttp console = new ConsoleHttp(gateway);
            console.signIn("admin", gateway.consolePassword());
            String target = "--target=" + network.balancerAddress() + ":" + gateway.port();

            try (ChildProcess remote = register(host.exec(), gateway, 1, target, "--address=:5000");
                    ChildProcess local = register(List.of(), gateway, 2, target, "--address=127.0.0.1:5000")) {
                remote.awaitLine("staying registered");
                local.awaitLine("staying registered");
                assertThat(console.page("/namespaces/alpha"))
                        .contains(host.address() + ":5000")
                        .contains("node 2 advertises the loopback address 127.0.0.1")
                        .doesNotContain("0.0.0.0");
                assertThat(console.page("/namespaces/alpha/nodes/2")).contains("advertises the loopback address");
                remote.terminate();
                assertThat(console.page("/namespaces/alpha")).doesNotContain("loopback");
                local.terminate();
            }

            try (ChildProcess remote = register(host.exec(), gateway, 3, target, "--address=127.0.0.1:5000")) {
                remote.awaitLine("staying registered");
                assertThat(console.page("/namespaces/alpha"))
                        .contains("node 3 advertises the loopback address 127.0.0.1");
                remote.terminate();
                assertThat(console.page("/namespaces/alpha")).doesNotContain("loopback");
            }
        }
    }

    @Test
    void s1_aVolume_keepsItsAddressWithoutTheGateway_andMovesOnlyOnceTheGatewayResponds(@TempDir Path dir)
            throws Exception {
        try (TestNetwork network = new TestNetwork();
                InProcessGateway gateway =
                        GatewayBuilder.in(dir).options("--host=0.0.0.0").start()) {
            TestNetwork.Host first = network.add();
            TestNetwork.Host second = network.add();
            Path volume = Files.createDirectory(dir.resolve("volume"));
            Path state = volume.resolve("rollcall-state");
            String target = network.balancerAddress() + ":" + gateway.port();

            for (String address : List.of(target, "nowhere.invalid")) {
                try (ChildProcess member = run(first, gateway, volume, address)) {
                    member.awaitText("serving at " + first.address());
                    await().untilAsserted(() -> assertThat(state).content().contains("MEMBER"));
                    assertThat(member.terminate()).isZero();
                }
            }
            second.cutOff(true);
            try (ChildProcess member = run(second, gateway, volume, target)) {
                member.awaitText("waiting for this machine to have the saved address " + first.address());
                second.cutOff(false);
                member.awaitText("serving at " + second.address());
                assertThat(member.terminate()).isZero();
            }
            assertThat(state).content().contains("\"host\":\"" + second.address() + "\"");
        }
    }

    @Test
    void eachClient_warnsWhenItsMachineLosesTheAdvertisedAddress(@TempDir Path dir) throws Exception {
        String program = """
                import logging, sys, rollcall
                logging.basicConfig()
                class Listener(rollcall.SessionListener):
                    def address_lost(self, host):
                        print("lost", host, flush=True)
                client = rollcall.GatewayClient(*sys.argv[1:], server_name="localhost")
                client.join(client.local_address(), 6000, listener=Listener()).wait_for_start()
                print("joined", flush=True)
                input()
                """;
        try (TestNetwork network = new TestNetwork();
                InProcessGateway gateway = GatewayBuilder.in(dir)
                        .options("--host=0.0.0.0", "--heartbeat-interval=1s")
                        .start()) {
            TestNetwork.Host host = network.add();
            String target = network.balancerAddress() + ":" + gateway.port();
            Path credentials = gateway.certs().namespace("alpha").nodeDirectory(3);
            List<String> command = new ArrayList<>(host.exec());
            command.addAll(
                    List.of(PythonClient.install(dir).toString(), "-c", program, target, credentials.toString()));
            try (ChildProcess service = register(host.exec(), gateway, 2, "--target=" + target, "--address=:5000");
                    ChildProcess member = run(host, gateway, Files.createDirectory(dir.resolve("volume")), target)) {
                service.awaitLine("staying registered");
                member.awaitText("serving at");
                try (ChildProcess python = ChildProcess.command(command, Map.of())) {
                    python.awaitLine("joined");
                    List<ChildProcess> nodes = List.of(service, member, python);
                    String warning = "no longer has the advertised address " + host.address();
                    nodes.forEach(node -> assertThat(node.lines()).noneMatch(line -> line.contains(warning)));

                    host.removeAddress();

                    nodes.forEach(node -> node.awaitText(warning));
                    python.awaitLine("lost " + host.address());
                    member.terminate();
                }
            }
        }
    }

    private static ChildProcess run(TestNetwork.Host host, InProcessGateway gateway, Path volume, String target) {
        return ChildProcess.rollcall(
                host.exec(),
                List.of(),
                Map.of(),
                "run",
                "--address=:2379",
                "--target=" + target,
                "--server-name=localhost",
                "--credentials=" + gateway.certs().namespace("alpha").nodeDirectory(1),
                "--volume=" + volume,
                "--members=1",
                "--check=true",
                "--",
                "sh",
                "-c",
                "touch $ROLLCALL_DATA/rows; echo serving at $ROLLCALL_HOST; exec sleep 600");
    }

    private static ChildProcess register(List<String> wrapper, InProcessGateway gateway, int id, String... options) {
        Path credentials = gateway.certs().namespace("alpha").nodeDirectory(id);
        List<String> arguments =
                new ArrayList<>(List.of("register", "--server-name=localhost", "--credentials=" + credentials));
        arguments.addAll(List.of(options));
        return ChildProcess.rollcall(wrapper, List.of(), Map.of(), arguments.toArray(String[]::new));
    }
}
