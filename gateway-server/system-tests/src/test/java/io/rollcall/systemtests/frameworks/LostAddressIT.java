package io.rollcall.systemtests.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.net.LocalMachine;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.TestNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Changes the address of the host on which a Java program of the documentation runs, and then restores it. The Python
 * client's own tests have the corresponding cases, and those of the command line.
 */
@Tag("long")
class LostAddressIT {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Java, `join`         | when-empty | cannot serve
            Java, `register`     | once       | which its machine has lost
            Java, legacy classes | once       | which its machine has lost
            Java, legacy classes | when-empty | cannot serve
            Apache Ratis         | once       | cannot serve
            JGroups              | when-empty | cannot serve
            Hazelcast            | when-empty | cannot serve
            Apache Pekko         | when-empty | cannot serve
            """)
    void b9_theStatus_showsALostAddress_untilItReturns(String row, String policy, String issue, @TempDir Path dir)
            throws Exception {
        try (TestNetwork network = new TestNetwork();
                EnrollingGateway gateway =
                        EnrollingGateway.start(GatewayBuilder.in(dir).options("--host=0.0.0.0"));
                ManagedNamespace namespace = new ManagedNamespace(gateway, dir, "moving", policy)) {
            TestNetwork.Host host = network.add();
            // The programs know the gateway as localhost, which is also the name in its certificate.
            Path hosts = Files.writeString(
                    dir.resolve("hosts"),
                    network.balancerAddress() + " localhost\n" + host.address() + " "
                            + LocalMachine.name().orElseThrow());
            List<String> launcher = new ArrayList<>(host.exec());
            launcher.addAll(List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hosts));
            Programs programs = new Programs(dir, launcher, host.address());

            try (ChildProcess program = programs.prepare(row).launcher().start(namespace)) {
                awaitHealthy(namespace, host);

                host.changeAddress(true);
                namespace
                        .poll("the loss")
                        .untilAsserted(() -> assertThat(status(namespace))
                                .contains(issue, host.address())
                                .containsPattern("no longer has the advertised address|has lost"));

                host.changeAddress(false);
                awaitHealthy(namespace, host);
                assertThat(program.isAlive()).isTrue();
                if (row.contains("legacy")) {
                    namespace
                            .poll("the leader")
                            .until(() -> namespace.leaderId().isPresent());
                }
            }
        }
    }

    private static void awaitHealthy(ManagedNamespace namespace, TestNetwork.Host host) {
        namespace
                .poll("a ready node")
                .untilAsserted(() -> assertThat(status(namespace))
                        .containsPattern(" ready +" + host.address())
                        .doesNotContain("warning:", "problem:"));
    }

    private static String status(ManagedNamespace namespace) {
        return AdminCli.run("status", "--credentials", namespace.credentials(2).toString())
                .out();
    }
}
