package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.admin.web.live.LiveTimings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the server-sent events that make open console pages refresh. Checks which event streams receive each event.
 * The gateway may report a namespace as changed at any moment, so the tests of exact times and counts are in
 * {@code ChangeBroadcasterTest}.
 */
@Tag("e2e")
class EventStreamsTest {

    @TempDir
    Path directory;

    @Test
    void change_isSentOnlyToStreamsThatFollowItsNamespace() throws Exception {
        try (GatewayFixture fixture = console(GatewayFixture.changesOnlyTimings(200))) {
            addNode(fixture, "alpha", 1);
            addNode(fixture, "beta", 6);
            Browser browser = fixture.signedIn();
            try (Browser.Stream all = browser.events("/api/v1/events");
                    Browser.Stream alpha = browser.events("/api/v1/namespaces/alpha/events");
                    Browser.Stream beta = browser.events("/api/v1/namespaces/beta/events")) {
                assertThat(all.header("Content-Type")).startsWith("text/event-stream");
                await().until(() -> receivedHello(all) && receivedHello(alpha) && receivedHello(beta));
                // receivedHello() waits only for the "event:" line, so also wait for the "data:" line that follows.
                await().untilAsserted(() -> assertThat(alpha.lines()).contains("data: {\"revision\":1}"));
                await().untilAsserted(() -> assertThat(all.lines()).contains("data: {\"revision\":2}"));

                fixture.join("alpha", TestNode.node(2));
                await().until(() -> receivedChange(alpha, "alpha", 2) && receivedChange(all, "alpha", 3));
                fixture.join("beta", TestNode.node(7));
                await().until(() -> receivedChange(beta, "beta", 2) && receivedChange(all, "beta", 4));
                assertThat(alpha.lines()).noneMatch(line -> line.contains("beta"));
                assertThat(beta.lines()).noneMatch(line -> line.contains("alpha"));
            }
        }
    }

    /** Shows that the console gives the broadcaster its own clock and its timings. */
    @Test
    void changeWithinTheMinimumInterval_waitsForTheConsolesClock() throws Exception {
        Duration minInterval = Duration.ofHours(1);
        Duration pingInterval = Duration.ofMinutes(1);
        try (GatewayFixture fixture =
                        console(new LiveTimings(200, Duration.ofMillis(20), minInterval, minInterval, pingInterval));
                Browser.Stream alpha = fixture.signedIn().events("/api/v1/namespaces/alpha/events")) {
            addNode(fixture, "alpha", 1);
            // A change in the background may have caused this event. It starts the interval all the same.
            await().until(() -> alpha.lines().contains("event: changed"));

            addNode(fixture, "alpha", 2);
            fixture.advanceTicker(pingInterval);
            await().until(() -> alpha.lines().contains("event: ping"));
            assertThat(alpha.lines()).containsOnlyOnce("event: changed");

            fixture.advanceTicker(minInterval);
            await().until(() -> receivedChange(alpha, "alpha", 2));
        }
    }

    /**
     * Verifies that a change event is not lost if the backend fails to return the namespace's summary. The console must
     * retry and then send the event.
     */
    @Test
    void changeThatCannotBeRead_isSentOnALaterTick() throws Exception {
        try (GatewayFixture fixture = console(GatewayFixture.changesOnlyTimings(200))) {
            addNode(fixture, "alpha", 1);
            try (Browser.Stream alpha = fixture.signedIn().events("/api/v1/namespaces/alpha/events")) {
                await().until(() -> receivedHello(alpha));
                fixture.gateway.failSummaries(2);
                fixture.join("alpha", TestNode.node(2));
                await().until(() -> receivedChange(alpha, "alpha", 2));
            }
        }
    }

    @Test
    void fragmentFetchedAfterAnEvent_containsTheChange() throws Exception {
        try (GatewayFixture fixture = console(GatewayFixture.changesOnlyTimings(200))) {
            addNode(fixture, "alpha", 1);
            Browser browser = fixture.signedIn();
            try (Browser.Stream stream = browser.events("/api/v1/namespaces/alpha/events")) {
                await().until(() -> receivedHello(stream));
                for (int id = 2; id <= 20; id++) {
                    int revision = id;
                    browser.get("/namespaces/alpha", "Rollcall-Refresh", "true");
                    fixture.join("alpha", TestNode.node(id));
                    await().until(() -> receivedChange(stream, "alpha", revision));
                    assertThat(browser.get("/namespaces/alpha", "Rollcall-Refresh", "true")
                                    .body())
                            .contains("data-node-id=\"" + id + "\"", "data-revision=\"" + revision + "\"");
                }
            }
        }
    }

    @Test
    void streamsOverTheLimit_get503_untilOneCloses() throws Exception {
        Duration pingInterval = LiveTimings.defaults().pingInterval();
        try (GatewayFixture fixture =
                console(new LiveTimings(3, Duration.ofMillis(20), Duration.ZERO, Duration.ofHours(1), pingInterval))) {
            Browser browser = fixture.signedIn();
            List<Browser.Stream> streams = new ArrayList<>();
            for (int stream = 0; stream < 3; stream++) {
                streams.add(browser.events("/api/v1/events"));
            }
            try (Browser.Stream refused = browser.events("/api/v1/events")) {
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.header("Retry-After")).isEqualTo("10");
            }
            streams.getFirst().close();
            // The console may notice that the browser is gone only when it sends a ping.
            fixture.advanceTickerUntil(pingInterval, () -> {
                Browser.Stream again = browser.events("/api/v1/events");
                streams.add(again);
                return again.status() == 200;
            });
            for (Browser.Stream stream : streams) {
                stream.close();
            }
        }
    }

    @Test
    void expiredSession_closesItsStreams() throws Exception {
        try (GatewayFixture fixture = console(GatewayFixture.changesOnlyTimings(200))) {
            Browser browser = fixture.signedIn();
            try (Browser.Stream stream = browser.events("/api/v1/events")) {
                await().until(() -> receivedHello(stream));
                fixture.advanceTime(Duration.ofMinutes(31));
                await().until(stream::isClosed);
            }
            assertThat(browser.events("/api/v1/events").status()).isEqualTo(401);
        }
    }

    @Test
    @Tag("long")
    void browsersThatDoNotRead_neverBlockTheWriter() throws Exception {
        try (GatewayFixture fixture = console(GatewayFixture.changesOnlyTimings(200))) {
            addNode(fixture, "alpha", 1);
            Browser browser = fixture.signedIn();
            try (Browser.Stream reader = browser.events("/api/v1/events")) {
                await().until(() -> receivedHello(reader));
                for (int stream = 0; stream < 20; stream++) {
                    browser.openAndNeverRead("/api/v1/events");
                }
                for (int change = 0; change < 2_000; change++) {
                    fixture.join("alpha", TestNode.node(1));
                }
                await().until(() -> receivedChange(reader, "alpha", 2_001));
            }
        }
    }

    @Test
    void close_closesStreams_andEndsTheThreadThatServesThem() throws Exception {
        Set<Thread> earlier = Thread.getAllStackTraces().keySet();
        GatewayFixture fixture = console(GatewayFixture.changesOnlyTimings(200));
        try (Browser.Stream stream = fixture.signedIn().events("/api/v1/events")) {
            await().until(() -> receivedHello(stream));
            List<Thread> broadcasters = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().contains("console-live") && !earlier.contains(thread))
                    .toList();
            assertThat(broadcasters).hasSize(1);
            fixture.close();
            await().until(stream::isClosed);
            await().until(() -> !broadcasters.getFirst().isAlive());

            fixture.close();
        }
    }

    private GatewayFixture console(LiveTimings timings) throws IOException, GeneralSecurityException {
        return new GatewayFixture(
                directory,
                timings,
                GatewayFixture.withAdministrator(new FakeRecordStore()),
                new TestClock(),
                List.of("alpha", "beta", "gamma"),
                Map.of());
    }

    private static void addNode(GatewayFixture fixture, String namespace, int node) {
        fixture.join(namespace, TestNode.node(node));
    }

    private static boolean receivedHello(Browser.Stream stream) {
        return stream.lines().contains("event: hello");
    }

    private static boolean receivedChange(Browser.Stream stream, String namespace, long revision) {
        return stream.lines().stream()
                .anyMatch(line ->
                        line.contains("\"" + namespace + "\"") && line.contains("\"revision\":" + revision + "}"));
    }
}
