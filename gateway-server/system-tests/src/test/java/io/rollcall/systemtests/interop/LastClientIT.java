package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.WatchListener;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ClientResources;
import io.rollcall.systemtests.harness.GatewayExtension;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Closes clients in a JVM of their own, where no other test's client keeps the shared threads running. */
@Tag("e2e")
class LastClientIT {
    @RegisterExtension
    static final GatewayExtension GATEWAY = GatewayExtension.with();

    enum Closing {
        LAST_CLIENT,
        ONE_OF_TWO,
        IN_A_LISTENER,
        WITH_A_BLOCKED_LISTENER
    }

    @ParameterizedTest
    @CsvSource({
        "LAST_CLIENT,             false, false",
        "ONE_OF_TWO,              true,  false",
        "IN_A_LISTENER,           true,  false",
        "WITH_A_BLOCKED_LISTENER, true,  true",
    })
    void close_waitsForTheThreads_onlyIfTheyCanTerminate(Closing closing, boolean hasThreads, boolean timesOut)
            throws Exception {
        List<String> arguments = List.of(
                closing.name(),
                GATEWAY.gateway().target(),
                GATEWAY.newNamespace(1).nodeDirectory(1).toString());

        try (ChildProcess program =
                ChildProcess.java(System.getProperty("java.class.path"), Program.class.getName(), arguments)) {
            assertThat(program.awaitLine("threads: ").equals("threads: []"))
                    .as("no threads in %s", program.lines())
                    .isEqualTo(!hasThreads);
            assertThat(program.exitCode()).isZero();
            assertThat(program.lines().toString().contains("after the last client was closed"))
                    .as("a timeout in %s", program.lines())
                    .isEqualTo(timesOut);
        }
    }

    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            GatewayClient earlier = register(args);
            earlier.close();
            earlier.close(); // This must not count as another client.
            GatewayClient client = register(args);
            CompletableFuture<Boolean> listening = new CompletableFuture<>();
            WatchListener blocked = _ -> {
                listening.complete(true);
                new CompletableFuture<Void>().join(); // This ignores interrupts.
            };
            switch (Closing.valueOf(args[0])) {
                case LAST_CLIENT -> {
                    client.watch(_ -> listening.complete(true));
                    listening.join();
                    closeAndPrintThreads(client);
                }
                case ONE_OF_TWO -> {
                    client.watch(blocked);
                    listening.join();
                    closeAndPrintThreads(connect(args));
                    assertThat(client.nodes().nodes()).hasSize(1);
                }
                case IN_A_LISTENER -> {
                    client.watch(_ -> {
                        closeAndPrintThreads(client);
                        listening.complete(true);
                    });
                    listening.join();
                }
                case WITH_A_BLOCKED_LISTENER -> {
                    client.watch(blocked);
                    listening.join();
                    closeAndPrintThreads(client);
                }
            }
        }

        private static void closeAndPrintThreads(GatewayClient client) {
            client.close();
            System.out.println("threads: " + ClientResources.threads());
        }

        private static GatewayClient register(String[] args) {
            GatewayClient client = connect(args);
            client.register(NodeDescription.of("10.0.0.1", 5000));
            return client;
        }

        private static GatewayClient connect(String[] args) {
            return GatewayClient.builder()
                    .target(args[1])
                    .credentials(NodeCredentials.fromDirectory(Path.of(args[2])))
                    .build();
        }
    }
}
