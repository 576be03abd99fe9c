package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.admin.account.Accounts;
import io.rollcall.server.admin.account.InitialPassword;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a password file exists only if its password works, when the gateways "a" and "b" share the accounts. */
class SharedAdministratorTest {
    private final FakeRecordStore store = new FakeRecordStore();

    @TempDir
    private Path dir;

    private Accounts start(String gateway) {
        return start(gateway, Optional.empty());
    }

    private Accounts start(String gateway, Optional<InitialPassword> password) {
        try {
            return new Accounts(
                    store,
                    dir.resolve(gateway),
                    "localhost",
                    password,
                    new Tenants(),
                    new SecureRandom(),
                    new TestClock());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path file(String gateway) {
        return dir.resolve(gateway).resolve("console-admin-password");
    }

    private void assertOnlyPasswordFileIsAt(String gateway, String other) throws IOException {
        String password = Files.readString(file(gateway)).strip();
        assertThat(start("reader").isOneTimePassword("admin", password)).isTrue();
        assertThat(dir.resolve(other)).isEmptyDirectory();
    }

    private void crashDuringCommit(String gateway, Runnable beforeCrash) {
        store.beforeNextCommit(() -> {
            beforeCrash.run();
            throw new IllegalStateException("crash");
        });
        assertThatThrownBy(() -> start(gateway)).hasMessage("crash");
    }

    @Test
    void aConfiguredPassword_isSetOnce_evenIfGatewaysStartTogether_andIsWrittenNowhere() {
        String first = "the first password";
        store.beforeNextCommit(() -> start("a", Optional.of(new InitialPassword(first))));
        start("b", Optional.of(new InitialPassword("the second password")));
        String stored = store.get(Kind.ACCOUNT, "admin");

        Accounts restarted = start("a", Optional.of(new InitialPassword("a changed password")));
        assertThat(store.get(Kind.ACCOUNT, "admin")).isEqualTo(stored).doesNotContain(first);
        assertThat(restarted.verify("admin", first, false)).isPresent();
        assertThat(dir.resolve("a")).isEmptyDirectory();
        assertThat(dir.resolve("b")).isEmptyDirectory();
    }

    @Test
    void aGatewayThatCrashesBeforeItLosesTheRace_doesNotResetThePasswordAfterItsRestart() throws IOException {
        crashDuringCommit("b", () -> start("a"));
        assertThat(file("b")).doesNotExist();
        start("b");
        assertOnlyPasswordFileIsAt("a", "b");
    }

    @Test
    void aGatewayThatCrashesAfterItWinsTheRace_writesThatPasswordAfterItsRestart() throws IOException {
        store.afterNextCommit(() -> {
            throw new IllegalStateException("crash");
        });
        assertThatThrownBy(() -> start("a")).hasMessage("crash");
        String stored = store.get(Kind.ACCOUNT, "admin");
        start("b");
        start("a");
        assertThat(store.get(Kind.ACCOUNT, "admin")).isEqualTo(stored);
        assertOnlyPasswordFileIsAt("a", "b");
    }

    @Test
    void aPasswordChangeAtAnotherGateway_deletesThePasswordFile() throws IOException {
        start("a");
        Accounts other = start("b");
        other.choosePassword("admin", other.find("admin").orElseThrow().version(), "correct horse battery");
        store.notifyListeners();
        assertThat(file("a")).doesNotExist();
    }
}
