package io.rollcall.client.internal.credentials;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.client.CredentialsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("e2e")
class SuppliedTokenTest {
    private static String token(long seconds) {
        long now = Instant.now().getEpochSecond();
        String claims = "{\"iat\": " + now + ", \"exp\": " + (now + seconds) + "}";
        return "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                + ".e30";
    }

    @Test
    void theSupplier_isAskedAgainOnAWorker_alsoAfterAFailureOrACachedToken() {
        String first = token(2);
        List<Callable<String>> replies = List.of(
                () -> first,
                () -> first,
                () -> {
                    throw new IOException("the issuer is down");
                },
                () -> token(3600) + "\n");
        List<String> threads = new CopyOnWriteArrayList<>();
        try (SuppliedToken supplied = new SuppliedToken(() -> {
            threads.add(Thread.currentThread().getName());
            return replies.get(threads.size() - 1).call();
        })) {
            String stamp = supplied.stamp();
            supplied.start();

            await().until(() -> !supplied.stamp().equals(stamp));

            assertThat(threads.subList(1, threads.size()))
                    .hasSize(3)
                    .allMatch(name -> name.startsWith("rollcall-worker"));
            assertThat(supplied.bearer().validity().orElseThrow().expiresAt())
                    .isAfter(Instant.now().plusSeconds(3000));
        }
    }

    @Test
    void aRefusal_replacesATokenThatHasNotExpired_andCloseInterruptsTheSupplier() {
        AtomicInteger calls = new AtomicInteger();
        AtomicBoolean isInterrupted = new AtomicBoolean();
        SuppliedToken supplied = new SuppliedToken(() -> {
            try {
                new CountDownLatch(calls.getAndIncrement()).await();
            } catch (InterruptedException _) {
                isInterrupted.set(true);
            }
            return token(3600);
        });
        supplied.start();

        supplied.bearer().onRefused();
        await().until(() -> calls.get() == 2);
        supplied.close();

        await().untilTrue(isInterrupted);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "{\"access_token\": \"se.cr.et\"}", "Bearer se.cr.et"})
    void aFirstReplyThatIsNoToken_isRefused_andNotQuoted(String reply) {
        assertThatThrownBy(() -> new SuppliedToken(() -> reply))
                .isInstanceOf(CredentialsException.class)
                .hasMessageContaining("the supplied token does not contain a token")
                .hasMessageNotContaining("se.cr.et");
    }
}
