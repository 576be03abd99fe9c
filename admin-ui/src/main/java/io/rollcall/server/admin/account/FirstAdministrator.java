package io.rollcall.server.admin.account;

import io.rollcall.file.DurableFiles;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.store.records.WriteConflictException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the initial account, {@value #USER}, on a gateway that has no accounts. Unless a password is configured, the
 * account gets a one-time password, which is written to the file {@code console-admin-password} in the data directory.
 * That file is deleted when the password is replaced, at this gateway or at any other.
 *
 * <p>If several gateways start together, each generates a password and tries to store the account, but only one
 * succeeds. Each gateway therefore first writes its password to the <em>pending file</em>,
 * {@code .console-admin-password.pending}. By comparing that file with the stored account, the gateway can find out
 * whether its own password was stored, even after a crash. Thread-safe.
 */
final class FirstAdministrator {

    private static final Logger log = LoggerFactory.getLogger(FirstAdministrator.class);
    static final String USER = "admin";
    static final RoleBindings FULL_ACCESS = RoleBindings.everywhere(Role.ADMINISTRATOR);

    private final Path dataDir;
    private final String host;
    private final Optional<InitialPassword> initialPassword;
    private final Path passwordFile;
    private final Path pendingFile;

    /**
     * The accounts, or null until {@link #prepare} has finished with the password files. While this field is null,
     * {@link #accountChanged} leaves those files alone.
     */
    private volatile @Nullable Accounts prepared;

    /** @param host the host on which the console listens */
    FirstAdministrator(Path dataDir, String host, Optional<InitialPassword> initialPassword) {
        this.initialPassword = initialPassword;
        this.dataDir = dataDir;
        this.host = host;
        this.passwordFile = dataDir.resolve("console-admin-password");
        this.pendingFile = dataDir.resolve(".console-admin-password.pending");
    }

    /**
     * Runs at startup, and creates the {@value #USER} account if there are no accounts. Also deletes the password file
     * if the one-time password in it is no longer valid.
     *
     * @throws IOException if the files cannot be read or written
     */
    void prepare(Accounts accounts, SecureRandom random) throws IOException {
        Files.createDirectories(dataDir);
        settlePendingFile(accounts);
        try {
            if (accounts.all().isEmpty()) {
                create(accounts, random);
            }
        } catch (WriteConflictException _) {
            log.info("Another gateway has just set the password of console user {}", USER);
        }
        settlePendingFile(accounts);
        prepared = accounts;
        if (!accounts.isOneTimePassword(USER, readIfExists(passwordFile))) {
            Files.deleteIfExists(passwordFile);
            accounts.find(USER)
                    .map(Account::passwordLocation)
                    .ifPresent(location -> log.info(
                            "The one-time password of console user {} was written to {}."
                                    + " If that file is lost, run 'rollcall-gateway reset-admin-password'",
                            USER,
                            location));
        }
    }

    private void create(Accounts accounts, SecureRandom random) throws IOException {
        if (initialPassword.isPresent()) {
            accounts.create(USER, FULL_ACCESS, initialPassword.get());
            log.info("Created console user {} with the configured password", USER);
        } else {
            issuePassword(accounts, random);
        }
    }

    private void issuePassword(Accounts accounts, SecureRandom random) throws IOException {
        String password = OneTimePassword.generate(random);
        OwnerOnly.write(pendingFile, (password + "\n").getBytes(StandardCharsets.UTF_8));
        accounts.create(USER, FULL_ACCESS, OneTimePassword.hash(password), location());
    }

    /**
     * Finds out whether the one-time password in the pending file became the administrator's password. If so, the file
     * is renamed to the password file. If not, for example because another gateway stored its password first, the file
     * is deleted.
     */
    private void settlePendingFile(Accounts accounts) throws IOException {
        if (accounts.isOneTimePassword(USER, readIfExists(pendingFile))) {
            DurableFiles.replace(pendingFile, passwordFile);
            log.info("Wrote a new one-time password for console user {} to {}", USER, passwordFile);
        } else {
            Files.deleteIfExists(pendingFile);
        }
    }

    /**
     * Returns the path and host of the password file. They are stored with the account, so that other gateways can log
     * where the password is.
     */
    private String location() {
        String machine = host;
        try {
            if (InetAddress.getByName(host).isAnyLocalAddress()) {
                machine = InetAddress.getLocalHost().getHostName();
            }
        } catch (UnknownHostException e) {
            log.debug("Cannot resolve this machine's host name; using the configured host", e);
        }
        return passwordFile.toAbsolutePath() + " on " + machine;
    }

    /** Returns the file that holds the one-time password, or empty once the password has been changed. */
    Optional<Path> passwordFile() {
        return Files.exists(passwordFile) ? Optional.of(passwordFile) : Optional.empty();
    }

    /**
     * Deletes the password file if its one-time password no longer works, because the account was changed at this
     * gateway or at another one.
     */
    void accountChanged(Account changed) {
        Accounts accounts = prepared;
        if (accounts == null || !changed.name().equals(USER)) {
            return;
        }
        try {
            if (!accounts.isOneTimePassword(USER, readIfExists(passwordFile))) {
                Files.deleteIfExists(passwordFile);
            }
        } catch (IOException e) {
            log.warn("Cannot delete {}, whose password may no longer be valid", passwordFile, e);
        }
    }

    /** Returns the text of a file without surrounding white space, or an empty string if the file does not exist. */
    static String readIfExists(Path file) throws IOException {
        try {
            return Files.readString(file).strip();
        } catch (NoSuchFileException _) {
            return "";
        }
    }
}
