package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rescues a store from a disk that has become read-only. Each command runs in its own mount namespace. */
@Tag("e2e")
class ReadOnlyDiskIT {
    @TempDir
    private Path dir;

    @Test
    void aStoppedStore_canBeBackedUp_andKeepsItsRevocationsInARestore() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options(AdminCli.TOKEN_OPTION, "--store=sqlite");
        Path backup = dir.resolve("backup.zip");
        try (InProcessGateway gateway = builder.start()) {
            AdminCli.at(gateway).ok("api-token create job --namespace alpha --output " + dir.resolve("job.json"));
            BackupCommands.run(0, builder, "backup", backup.toString());
            AdminCli.at(gateway).ok("api-token revoke job --yes");
        }
        Path data = dir.resolve("data");

        assertThat(run(1, "serve", builder.arguments())).contains("Read-only file system", "back up its store");
        assertThat(run(
                        0,
                        "backup",
                        List.of("--data-dir=" + data, dir.resolve("rescued.zip").toString())))
                .contains("Backup written");
        assertThat(run(
                        0,
                        "restore",
                        List.of("--data-dir=" + dir.resolve("new"), "--previous=" + data, backup.toString())))
                .contains("the API token job stays revoked");
    }

    private String run(int exitCode, String command, List<String> arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(
                Tool.UNSHARE.path(),
                "--map-root-user",
                "--mount",
                "sh",
                "-c",
                "mount --bind \"$0\" \"$0\" && mount -o remount,bind,ro \"$0\" && exec \"$@\"",
                dir.resolve("data").toString(),
                Checkout.path("scripts/rollcall-gateway").toString(),
                command));
        all.addAll(arguments);
        try (ChildProcess process = ChildProcess.command(all, Map.of())) {
            int actual = process.exitCode();
            String output = String.join("\n", process.lines());
            assertThat(actual).as(output).isEqualTo(exitCode);
            return output;
        }
    }
}
