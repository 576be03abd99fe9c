package io.rollcall.server.admin.account;

import io.rollcall.file.DurableFiles;
import io.rollcall.server.base.system.OwnerOnly;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * A request from another process to reset the first administrator's password. Only the gateway may write to its store
 * and its audit log, so the request is passed through files in the data directory. Anyone who can write to that
 * directory may request a reset. The password itself is never written to a file.
 *
 * <p>The requesting process writes the hash of the new one-time password to {@code .console-admin-reset}. The gateway
 * deletes that file after it has applied or refused the request. If it refuses the request, it writes the reason to
 * {@code .console-admin-reset.failed} before the deletion.
 */
public final class ResetRequest {

    private final Path requestFile;
    private final Path failureFile;

    public ResetRequest(Path dataDir) {
        this.requestFile = dataDir.resolve(".console-admin-reset");
        this.failureFile = dataDir.resolve(".console-admin-reset.failed");
    }

    /** Submits a request, which replaces any pending request, and returns the new one-time password. */
    public String submit(SecureRandom random) throws IOException {
        String password = OneTimePassword.generate(random);
        Files.deleteIfExists(failureFile);
        OwnerOnly.write(requestFile, (OneTimePassword.hash(password) + "\n").getBytes(StandardCharsets.UTF_8));
        return password;
    }

    /** Returns whether the gateway has yet to apply or refuse the request. */
    public boolean isPending() {
        return Files.exists(requestFile);
    }

    /** Returns the reason why the gateway refused the request, or empty if the gateway has not refused it. */
    public Optional<String> failure() throws IOException {
        return Optional.of(FirstAdministrator.readIfExists(failureFile)).filter(reason -> !reason.isEmpty());
    }

    /** Cancels the request, and returns false if the gateway has already applied or refused it. */
    public boolean cancel() throws IOException {
        return Files.deleteIfExists(requestFile);
    }

    /** Returns the requested password hash, or an empty string if no request is pending. */
    String hash() throws IOException {
        return isPending() ? FirstAdministrator.readIfExists(requestFile) : "";
    }

    /**
     * Tells the requesting process that the gateway has applied or refused the request with the given password hash.
     * Does nothing if a newer request has replaced that one.
     */
    void complete(String hash, Optional<String> failure) throws IOException {
        if (!hash().equals(hash)) {
            return;
        }
        if (failure.isPresent()) {
            OwnerOnly.write(failureFile, (failure.get() + "\n").getBytes(StandardCharsets.UTF_8));
        }
        Files.deleteIfExists(requestFile);
        DurableFiles.forceParentDirectory(requestFile);
    }
}
