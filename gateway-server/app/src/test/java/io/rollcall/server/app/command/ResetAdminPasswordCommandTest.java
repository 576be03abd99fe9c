package io.rollcall.server.app.command;

import static io.rollcall.server.app.command.CommandResult.run;
import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.server.admin.account.PasswordReset;
import io.rollcall.server.store.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResetAdminPasswordCommandTest {
    @TempDir
    private Path data;

    private CommandResult reset() {
        return run("reset-admin-password", "--data-dir", data);
    }

    private Path request() {
        return data.resolve(".console-admin-reset");
    }

    @Test
    void aDirectoryThatNoGatewayHasUsed_isRefused() {
        CommandResult result = reset();

        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.err()).contains("no gateway has run in " + data, "--config");
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void withAStoppedGateway_theResetWaitsForTheNextStart_withoutStoringThePassword() throws IOException {
        DataDirectory.lock(data).close();

        CommandResult result = reset();

        assertThat(result.exit()).isZero();
        assertThat(result.err()).contains("takes effect when you start the gateway");
        assertThat(result.out()).matches("\\w{24}\n");
        assertThat(request()).content().isNotBlank().doesNotContain(result.out().strip());
    }

    @Test
    void aGatewayThatDoesNotRespond_leavesNoRequestBehind() throws IOException {
        try (DataDirectory _ = DataDirectory.lock(data)) {
            assertThatThrownBy(new PasswordReset(data, Duration.ZERO, new SecureRandom())::run)
                    .hasMessageContainingAll("did not respond", "run this command again");
        }
        assertThat(request()).doesNotExist();
    }

    @Test
    void theGatewaysRefusal_isReported_withoutAPassword() throws Exception {
        try (DataDirectory _ = DataDirectory.lock(data)) {
            CompletableFuture<CommandResult> command = CompletableFuture.supplyAsync(this::reset);
            await().until(() -> Files.exists(request()));
            Files.writeString(data.resolve(".console-admin-reset.failed"), "the disk is full");
            Files.delete(request());

            assertThat(command.get().exit()).isEqualTo(1);
            assertThat(command.get().err()).contains("because the disk is full");
            assertThat(command.get().out()).isEmpty();
        }
    }

    @Test
    @Tag("e2e")
    void root_createsNoFileInAnotherUsersDirectory() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file to another user");
        DataDirectory.lock(data).close();
        Files.setOwner(
                data.resolve("gateway.lock"),
                data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));

        CommandResult result = reset();

        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.err()).contains("belongs to user nobody", "sudo -u nobody");
        assertThat(request()).doesNotExist();
    }
}
