package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.app.command.CommandResult;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests durability (D1) for the console: accounts and sessions survive {@code kill -9}. */
@Tag("long")
class ConsoleRestartIT {
    @TempDir
    private Path dir;

    @Test
    void aSessionAndAResetPassword_surviveAKill() throws Exception {
        String cookie;
        try (GatewayProcess gateway = GatewayProcess.start(dir)) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            assertThat(admin.signIn("admin", resetPassword(gateway))).isEqualTo(303);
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

    /** Resets the password from outside the running gateway's process, and returns the new password. */
    private static String resetPassword(GatewayProcess gateway) throws Exception {
        CommandResult reset = CommandResult.run("reset-admin-password", "--data-dir", gateway.dataDir());

        assertThat(reset.err())
                .startsWith("The reset ends the sessions")
                .contains("that this user has created keep working", "Sign in to the console as admin");
        assertThat(new ConsoleHttp(gateway).signIn("admin", ConsoleHttp.PASSWORD))
                .isEqualTo(401);
        new AuditLines(gateway.dataDir())
                .await(
                        "console-action",
                        record -> record.path("method").asString().equals("reset-password")
                                && record.path("chain").asString().equals("_accounts")
                                && record.path("caller").asString().equals("console/(command line)"));
        return reset.out().strip();
    }
}
