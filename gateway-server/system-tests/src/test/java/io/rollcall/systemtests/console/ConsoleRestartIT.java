package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests durability (D1) for the console: accounts and sessions survive {@code kill -9}. */
class ConsoleRestartIT {
    @TempDir
    private Path dir;

    @Test
    void aSignedInUser_staysSignedIn_afterTheGatewayIsKilled() throws Exception {
        String cookie;
        try (GatewayProcess gateway = GatewayProcess.start(dir)) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            cookie = admin.cookie();
            gateway.process().kill();
            gateway.process().exitCode();
        }
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            assertThat(gateway.dataDir().resolve("console-admin-password")).doesNotExist();
            ConsoleHttp admin = new ConsoleHttp(gateway);
            admin.setCookie(cookie);
            assertThat(admin.page("/account")).contains("administrator of all namespaces");
            assertThat(new ConsoleHttp(gateway).signIn("admin", ConsoleHttp.PASSWORD))
                    .isEqualTo(303);
        }
    }
}
