package io.rollcall.server.access.token;

import static io.rollcall.server.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RemoteJwksTest {
    private static final Duration TOLERANCE = Duration.ofHours(1);
    private final ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor();
    private final TestTicker ticker = new TestTicker();
    private final FlakyServer server = new FlakyServer();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final GatewayBudget budget = new GatewayBudget(2 << 20, 1);
    private final RemoteJwks keys;
    private volatile boolean hasThreads = true;

    RemoteJwksTest() throws Exception {
        keys = new RemoteJwks(
                new NamespaceName("alpha"),
                new RemoteJwks.Endpoint(URI.create("https://keys.example/jwks"), List.of(), "RS256"),
                new RemoteJwks.RefreshPolicy(Duration.ofMinutes(1), TOLERANCE),
                new RemoteJwks.Dependencies(server, background, this::fetch, ticker),
                new RemoteJwks.Listener() {
                    @Override
                    public void changed(TokenKeys keys) {
                        events.add("changed");
                    }

                    @Override
                    public void fetched() {
                        events.add("fetched");
                    }

                    @Override
                    public void failed(String message) {
                        events.add("failed: " + message);
                    }
                });
        keys.activate(budget.of("alpha"));
    }

    private void fetch(Runnable task) {
        if (!hasThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        background.execute(task);
    }

    /**
     * A fake server that counts requests. It returns an empty JWKS by default, and can return other content or fail.
     */
    private static final class FlakyServer implements RemoteJwks.Downloader {
        volatile boolean down;
        volatile String content = "{\"keys\":[]}";
        volatile int requestCount;
        volatile Runnable onRequest = () -> {};

        @Override
        public synchronized String download(URL url) throws IOException {
            requestCount++;
            onRequest.run();
            if (down) {
                throw new IOException("down");
            }
            return content;
        }
    }

    private void awaitIdle() throws Exception {
        // The executor has a single thread, so waiting for an empty task waits for all tasks queued before it. Wait
        // twice, because those tasks may queue further tasks.
        background.submit(() -> {}).get();
        background.submit(() -> {}).get();
    }

    private void advance(Duration duration) {
        ticker.advance(duration);
    }

    private void assertUnavailable() {
        assertThatThrownBy(keys::keys)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.KEYS_UNAVAILABLE));
    }

    @AfterEach
    void stop() {
        background.shutdownNow();
    }

    @Test
    void keys_areUnavailable_untilFetched() throws Exception {
        assertUnavailable();
        keys.start();
        awaitIdle();
        assertThat(keys.keys().keys().byKid()).isEmpty();
    }

    @Test
    void anOutage_isToleratedForExactlyTheConfiguredTime() throws Exception {
        keys.start();
        awaitIdle();
        server.down = true;
        advance(TOLERANCE);
        keys.onUnknownKey();
        awaitIdle();
        assertThat(server.requestCount).isEqualTo(2);
        assertThat(keys.keys()).isNotNull();

        advance(Duration.ofNanos(1));
        assertUnavailable();

        server.down = false;
        advance(RemoteJwks.MIN_EARLY_FETCH_INTERVAL);
        keys.onUnknownKey();
        awaitIdle();
        assertThat(keys.keys()).isNotNull();
    }

    @Test
    void invalidContent_keepsTheLastValidKeys() throws Exception {
        keys.start();
        awaitIdle();
        TokenKeys before = keys.keys().keys();
        server.content = "<html>";
        advance(Duration.ofMinutes(1));
        keys.onUnknownKey();
        awaitIdle();

        assertThat(server.requestCount).isEqualTo(2);
        assertThat(keys.keys().keys()).isSameAs(before);
        assertThat(events)
                .containsExactly(
                        "fetched",
                        "changed",
                        "failed: signing keys at https://keys.example/jwks: not a JWK set (RFC 7517 §5); expected JSON");
        assertThat(keys.lastError()).contains("not a JWK set");
    }

    @Test
    void aChange_isReportedOnlyIfTheKeysDiffer() throws Exception {
        keys.start();
        awaitIdle();
        keys.fetchSoon();
        awaitIdle();
        server.content = "{ \"keys\" : [] }";
        keys.fetchSoon();
        awaitIdle();
        server.content = "{\"keys\":[{\"kty\":\"AKP\"}]}";
        keys.fetchSoon();
        awaitIdle();

        assertThat(events).containsExactly("fetched", "changed", "fetched", "fetched", "fetched", "changed");
    }

    @Test
    void keys_areValidForTheOutageTolerance_afterTheFetch() throws Exception {
        keys.start();
        awaitIdle();
        advance(Duration.ofMinutes(50));

        assertThat(keys.keys().validForMillis())
                .isEqualTo(Duration.ofMinutes(10).toMillis());
    }

    @Test
    void aStoppedSource_doesNotNotifyTheListener() throws Exception {
        server.onRequest = keys::stop;
        keys.fetchSoon();
        awaitIdle();

        assertThat(keys.keysOrNull()).isNotNull();
        assertThat(events).isEmpty();
    }

    /**
     * Verifies that a request to fetch the JWKS (for example, on SIGHUP) is not dropped just because another fetch is
     * running (I2). The running fetch may have started before the issuer revoked a key, in which case the fetch would
     * still return the revoked key.
     */
    @Test
    void i2_aFetchRequestedDuringAnother_runsAfterIt() throws Exception {
        keys.start();
        awaitIdle();
        server.onRequest = () -> {
            server.onRequest = () -> {};
            keys.fetchSoon();
        };
        keys.fetchSoon();
        awaitIdle();

        assertThat(server.requestCount).isEqualTo(3);
    }

    @Test
    void anUnexpectedError_doesNotStopLaterFetches() throws Exception {
        keys.start();
        awaitIdle();
        server.onRequest = () -> {
            throw new StackOverflowError("injected");
        };
        keys.fetchSoon();
        awaitIdle();
        assertThat(events)
                .last()
                .isEqualTo(
                        "failed: signing keys at https://keys.example/jwks could not be loaded (java.lang.StackOverflowError: injected)");
        server.onRequest = () -> {};
        keys.fetchSoon();
        awaitIdle();

        assertThat(events).last().isEqualTo("fetched");
    }

    @Test
    void threadExhaustion_isReported_andTheNextFetchRuns() throws Exception {
        keys.start();
        awaitIdle();
        hasThreads = false;
        keys.fetchSoon();
        assertThat(events).last().asString().endsWith("(java.lang.OutOfMemoryError: unable to create native thread)");
        hasThreads = true;
        keys.fetchSoon();
        awaitIdle();

        assertThat(events).last().isEqualTo("fetched");
    }

    @Test
    void aFloodOfUnknownKids_fetchesOnce() throws Exception {
        keys.start();
        awaitIdle();
        advance(RemoteJwks.MIN_EARLY_FETCH_INTERVAL.plusNanos(1));
        for (int i = 0; i < 1000; i++) {
            keys.onUnknownKey();
        }
        awaitIdle();

        assertThat(server.requestCount).isEqualTo(2);
    }

    @Test
    void i4_stopping_cancelsTheRunningDownload_andTheOneThatWaits() {
        server.onRequest = () -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        };
        keys.fetchSoon();
        await().until(() -> server.requestCount == 1);
        keys.fetchSoon();

        keys.stop();

        assertThat(background.submit(() -> {})).succeedsWithin(Duration.ofSeconds(30));
        assertThat(server.requestCount).isEqualTo(1);
        assertThat(events).isEmpty();
    }

    @Test
    void i4_fetchedKeys_areCharged_andOnlyTheirGrowthIsRefused() throws Exception {
        server.content += " ".repeat(100_000);
        keys.start();
        awaitIdle();
        assertThat(keys.probe()).isEmpty();
        assertThat(budget.memory().claimed()).isGreaterThan(budget.memory().capacity());
        TokenKeys first = keys.keys().keys();

        server.content += " ";
        assertThat(keys.probe()).isPresent();
        assertThat(events).last().asString().contains("failed", "memory budget");
        assertThat(keys.keys().keys()).isSameAs(first);

        keys.stop();
        assertThat(budget.memory().claimed()).isZero();
    }
}
