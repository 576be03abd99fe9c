package io.rollcall.adminui.accounts;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.adminui.viewer.Access;
import io.rollcall.adminui.viewer.Role;
import io.rollcall.records.WriteConflictException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the initial account, {@value #USER}, on a gateway that has no accounts, and writes the account's one-time
 * password to a file in the data directory.
 *
 * <pre>
 * console-admin-password   Holds the one-time password until the user replaces that password.
 *                          If the file is empty at startup, or its password has expired, the gateway writes a new
 *                          one-time password to the file.
 * console-admin.json       The account file of earlier versions. It is deleted after migration to the store.
 * </pre>
 */
final class FirstAdministrator {

    private static final Logger log = LoggerFactory.getLogger(FirstAdministrator.class);
    private static final String USER = "admin";
    private static final Access FULL_ACCESS = Access.everywhere(Role.ADMINISTRATOR);

    private final Path dataDir;
    private final Path passwordFile;
    private final Path legacyAccountFile;

    FirstAdministrator(Path dataDir) {
        this.dataDir = dataDir;
        this.passwordFile = dataDir.resolve("console-admin-password");
        this.legacyAccountFile = dataDir.resolve("console-admin.json");
    }

    /**
     * Creates, migrates or resets the {@value #USER} account at startup. Then deletes the legacy account file. Also
     * deletes the password file if the one-time password in it is no longer valid.
     *
     * @throws IOException if the files cannot be read or written, or are corrupt
     */
    void prepare(Accounts accounts, SecureRandom random) throws IOException {
        Files.createDirectories(dataDir);
        String password =
                Files.exists(passwordFile) ? Files.readString(passwordFile).strip() : "";
        Optional<Account> admin = accounts.find(USER);
        if (accounts.all().isEmpty()) {
            create(accounts, password, random);
        } else if (Files.exists(passwordFile) && password.isEmpty()) {
            issuePassword(accounts, admin, FULL_ACCESS, random);
        } else if (admin.isPresent() && accounts.isPasswordExpired(admin.get()) && isPasswordFileCurrent(accounts)) {
            issuePassword(accounts, admin, admin.get().access(), random);
        }
        Files.deleteIfExists(legacyAccountFile);
        if (!isPasswordFileCurrent(accounts)) {
            Files.deleteIfExists(passwordFile);
        }
    }

    private void create(Accounts accounts, String password, SecureRandom random) throws IOException {
        try {
            if (Files.exists(legacyAccountFile)) {
                accounts.create(USER, FULL_ACCESS, readLegacyHash(), List.of());
            } else if (!password.isEmpty()) {
                accounts.create(USER, FULL_ACCESS, OneTimePassword.hash(requireValidFormat(password)), List.of());
            } else {
                issuePassword(accounts, Optional.empty(), FULL_ACCESS, random);
            }
        } catch (WriteConflictException e) {
            log.info(
                    "Another gateway has just created console user {}; the password is in that gateway's data directory",
                    USER);
        }
    }

    /**
     * Generates a new one-time password. The password file is left empty until the account has been stored. If the
     * gateway crashes before the password is written, the restarted gateway finds the empty file and generates another
     * password.
     */
    private void issuePassword(Accounts accounts, Optional<Account> existing, Access access, SecureRandom random)
            throws IOException {
        String password = OneTimePassword.generate(random);
        PrivateFiles.write(passwordFile, "");
        if (existing.isPresent()) {
            accounts.reset(existing.get(), access, OneTimePassword.hash(password), List.of());
        } else {
            accounts.create(USER, access, OneTimePassword.hash(password), List.of());
        }
        PrivateFiles.write(passwordFile, password + "\n");
        log.info("Wrote a new one-time password for console user {} to {}", USER, passwordFile);
    }

    private boolean isPasswordFileCurrent(Accounts accounts) throws IOException {
        if (!Files.exists(passwordFile)) {
            return false;
        }
        String password = Files.readString(passwordFile).strip();
        return accounts.find(USER)
                .filter(admin -> OneTimePassword.matches(password, admin.password()))
                .isPresent();
    }

    /** Returns the file that holds the one-time password, or empty once the password has been changed. */
    Optional<Path> passwordFile() {
        return Files.exists(passwordFile) ? Optional.of(passwordFile) : Optional.empty();
    }

    /**
     * Called after a user's password has changed. If that user is the first administrator, deletes the now obsolete
     * one-time password file.
     */
    void passwordChanged(String user) throws IOException {
        if (user.equals(USER)) {
            Files.deleteIfExists(passwordFile);
        }
    }

    private String requireValidFormat(String password) throws IOException {
        if (!OneTimePassword.hasValidFormat(password)) {
            throw new IOException(damagedFileMessage(passwordFile));
        }
        return password;
    }

    private String readLegacyHash() throws IOException {
        try {
            String hash = new ObjectMapper()
                    .readTree(legacyAccountFile.toFile())
                    .path("password_hash")
                    .asText();
            if (hash.startsWith("$argon2id$")) {
                return hash;
            }
        } catch (JsonProcessingException e) {
            throw new IOException(damagedFileMessage(legacyAccountFile), e);
        }
        throw new IOException(damagedFileMessage(legacyAccountFile));
    }

    private static String damagedFileMessage(Path file) {
        return file + " is damaged. Restore it, or delete it and restart the gateway to generate a new password";
    }
}
