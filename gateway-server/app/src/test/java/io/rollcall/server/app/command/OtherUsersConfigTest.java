package io.rollcall.server.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("e2e")
class OtherUsersConfigTest {
    @TempDir
    private Path dir;

    @Test
    void root_usesAConfigurationOnlyWhileItIsItsOwn() throws IOException {
        Tool.requireRoot("giving files to another user");
        String init = "init --dns-name localhost --data-dir " + dir + "/data --dir " + dir;
        String config = " --config " + dir + "/gateway.yaml";
        assertThat(run(init).exit()).isZero();
        assertThat(run("reset-admin-token" + config).exit()).isZero();
        String admin = Files.readString(dir.resolve("admin.json"));

        Files.setOwner(dir, dir.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));

        assertRefused(init + "/new");
        assertRefused("reset-admin-token" + config);
        assertRefused("reset-admin-password" + config);
        assertRefused("check-config" + config);
        assertRefused("adopt-restore" + config);
        assertRefused("backup " + dir + "/new" + config);
        assertRefused("restore " + dir + "/new" + config);
        assertThat(dir.resolve("new")).doesNotExist();
        assertThat(dir.resolve("admin.json")).hasContent(admin);
    }

    private static void assertRefused(String command) {
        CommandResult result = run(command);
        assertThat(result.err().strip()).endsWith(": runuser -u nobody -- rollcall-gateway " + command);
        assertThat(result.exit()).isEqualTo(ExitCode.USAGE);
    }

    private static CommandResult run(String command) {
        return CommandResult.run((Object[]) command.split(" "));
    }
}
