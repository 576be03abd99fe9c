package io.rollcall.server.admin.account;

import io.rollcall.server.store.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/**
 * Requests a new password for the console's first administrator from outside the gateway's process.
 *
 * @param timeout how long to wait for a running gateway to apply the reset
 */
public record PasswordReset(Path dataDir, Duration timeout, SecureRandom random) {
    public static final String USER = FirstAdministrator.USER;
    public static final Duration PASSWORD_LIFETIME = OneTimePassword.LIFETIME;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /**
     * @param password the one-time password
     * @param isApplied false if the gateway is stopped, and will apply the reset when it starts
     */
    public record Result(String password, boolean isApplied) {
        /** Omits the password, so that it cannot end up in a log. */
        @Override
        public String toString() {
            return "Result[isApplied=" + isApplied + "]";
        }
    }

    /** @throws IOException if the data directory is unusable, or the gateway fails or does not respond */
    public Result run() throws IOException, InterruptedException {
        DataDirectory.requireNotRootForOtherUser(dataDir);
        boolean isRunning = DataDirectory.isLocked(dataDir);
        ResetRequest request = new ResetRequest(dataDir);
        String password = request.submit(random);
        if (isRunning) {
            awaitOutcome(request);
        }
        return new Result(password, isRunning);
    }

    private void awaitOutcome(ResetRequest request) throws IOException, InterruptedException {
        for (long polls = timeout.dividedBy(POLL_INTERVAL); polls > 0 && request.isPending(); polls--) {
            Thread.sleep(POLL_INTERVAL);
        }
        if (request.cancel()) {
            throw new IOException("the gateway did not respond within " + timeout.toSeconds() + " s. Check its log: it"
                    + " may still be starting, or waiting for etcd. Then run this command again.");
        }
        Optional<String> failure = request.failure();
        if (failure.isPresent()) {
            throw new IOException("the gateway could not reset the password, because " + failure.get());
        }
    }
}
