package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs commands in a shell whose variables belong to an earlier installation. */
@Tag("e2e")
class LeftoverVariablesIT {
    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(GatewayBuilder::enrollment);

    @ParameterizedTest
    @CsvSource({
        "namespace list, ROLLCALL_ADMIN",
        "namespace list --admin missing.json, ''",
        "node list --timeout 1s, ROLLCALL_CREDENTIALS and ROLLCALL_TARGET",
        "node list --cert missing.pem --target localhost:1, ROLLCALL_CREDENTIALS"
    })
    void anError_namesTheVariablesThatTheCommandUsed(String command, String variables) throws Exception {
        Path withUnknownToken = AdminCli.at(EXTENSION.gateway()).adminFile();
        Path node = EXTENSION.gateway().certs().dir().resolve("alpha/node-1");
        Map<String, String> environment = Map.of(
                "ROLLCALL_ADMIN", withUnknownToken.toString(),
                "ROLLCALL_CREDENTIALS", node.toString(),
                "ROLLCALL_TARGET", "localhost:1");

        try (ChildProcess process = ChildProcess.rollcall(List.of(), List.of(), environment, command.split(" "))) {
            assertThat(process.exitCode()).isIn(3, 4);
            String output = String.join("\n", process.lines());
            if (variables.isEmpty()) {
                assertThat(output).doesNotContain("from the environment");
            } else {
                assertThat(output).contains("used " + variables + " from the environment");
            }
        }
    }
}
