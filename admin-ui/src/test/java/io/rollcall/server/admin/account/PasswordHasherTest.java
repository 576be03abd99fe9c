package io.rollcall.server.admin.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.https.limits.Requester;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that the queue for password checks is divided among tenants. */
class PasswordHasherTest {
    @Test
    void i4_accountsOfOneNamespace_cannotFillTheQueue() throws Exception {
        // A caller that times out in the queue gets the same exception as one that finds the queue full.
        PasswordHasher hasher = new PasswordHasher(new SecureRandom(), Duration.ofDays(1));
        CompletableFuture<String> slowHash = new CompletableFuture<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CompletionService<String> alpha = new ExecutorCompletionService<>(threads);
            for (int account = 0; account < 20; account++) {
                Requester caller = Requester.in("alpha", "user" + account);
                alpha.submit(() -> hasher.runForKnownClient(caller, slowHash::join));
            }
            for (int refused = 0; refused < 16; refused++) {
                assertThatThrownBy(alpha.take()::get).hasCauseInstanceOf(PasswordHasher.BusyException.class);
            }
            var beta = threads.submit(() -> hasher.runForKnownClient(Requester.in("beta", "bob"), () -> "checked"));
            slowHash.complete("checked");
            for (int queued = 0; queued < 4; queued++) {
                assertThat(alpha.take().get()).isEqualTo("checked");
            }
            assertThat(beta.get(90, TimeUnit.SECONDS)).isEqualTo("checked");
        } finally {
            slowHash.complete("checked");
            threads.shutdown();
        }
    }
}
