package io.rollcall.adminui;

import static io.rollcall.adminui.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.adminui.live.LiveTimings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When open pages are told to look again. */
class EventStreamsTest {

    @TempDir
    Path directory;

    @Test
    void change_isSignalledToWhoFollowsIt_andToNobodyElse() throws Exception {
        try (ConsoleFixture fixture = console(ConsoleFixture.quiet(200))) {
            prepare(fixture, "alpha", 1);
            prepare(fixture, "beta", 6);
            Browser browser = fixture.signedIn();
            try (Browser.Stream all = browser.events("/api/v1/events");
                    Browser.Stream alpha = browser.events("/api/v1/namespaces/alpha/events");
                    Browser.Stream beta = browser.events("/api/v1/namespaces/beta/events")) {
                assertThat(all.header("Content-Type")).startsWith("text/event-stream");
                await().until(() -> greeted(all) && greeted(alpha) && greeted(beta));
                // Each is the line after the greeting.
                await().untilAsserted(() -> assertThat(alpha.lines()).contains("data: {\"revision\":1}"));
                await().untilAsserted(() -> assertThat(all.lines()).contains("data: {\"revision\":2}"));

                fixture.backend.join("alpha", FakeBackend.node(2));
                await().until(() -> changed(alpha, "alpha", 2) && changed(all, "alpha", 3));
                fixture.backend.join("beta", FakeBackend.node(7));
                await().until(() -> changed(beta, "beta", 2) && changed(all, "beta", 4));
                assertThat(alpha.lines()).noneMatch(line -> line.contains("beta"));
                assertThat(beta.lines()).noneMatch(line -> line.contains("alpha"));
            }
        }
    }

    /** However many others there are. Planted bug: each audience read all namespaces. */
    @Test
    void aChange_isReadOnceForThoseWhoFollowTheSame() throws Exception {
        try (ConsoleFixture fixture = console(ConsoleFixture.quiet(200))) {
            for (int other = 0; other < 100; other++) {
                prepare(fixture, "other-" + other, 1);
            }
            prepare(fixture, "alpha", 1);
            Browser browser = fixture.signedIn();
            try (Browser.Stream all = browser.events("/api/v1/events");
                    Browser.Stream allToo = browser.events("/api/v1/events");
                    Browser.Stream alpha = browser.events("/api/v1/namespaces/alpha/events");
                    Browser.Stream alphaToo = browser.events("/api/v1/namespaces/alpha/events");
                    Browser.Stream beside = browser.events("/api/v1/namespaces/other-1/events")) {
                await().until(() ->
                        List.of(all, allToo, alpha, alphaToo, beside).stream().allMatch(EventStreamsTest::greeted));
                int lists = fixture.backend.lists.get();
                int summaries = fixture.backend.summaries.get();
                fixture.backend.join("alpha", FakeBackend.node(2));
                await().until(() -> changed(all, "alpha", 102) && changed(allToo, "alpha", 102));
                await().until(() -> changed(alpha, "alpha", 2) && changed(alphaToo, "alpha", 2));
                assertThat(fixture.backend.lists).hasValue(lists);
                assertThat(fixture.backend.summaries).hasValue(summaries + 2);
            }
        }
    }

    /** Planted bug: no pause. */
    @Test
    void constantChange_isSignalledOnceAPause() throws Exception {
        try (ConsoleFixture fixture = console(pausing(Duration.ofHours(1)))) {
            prepare(fixture, "alpha", 1);
            prepare(fixture, "beta", 6);
            Browser browser = fixture.signedIn();
            try (Browser.Stream alpha = browser.events("/api/v1/namespaces/alpha/events");
                    Browser.Stream beta = browser.events("/api/v1/namespaces/beta/events")) {
                await().until(() -> greeted(alpha) && greeted(beta));
                fixture.backend.join("alpha", FakeBackend.node(2));
                await().until(() -> changed(alpha, "alpha", 2));
                fixture.backend.join("alpha", FakeBackend.node(3));
                fixture.backend.join("beta", FakeBackend.node(7));
                await().until(() -> changed(beta, "beta", 2));
                assertThat(alpha.lines()).filteredOn("event: changed"::equals).hasSize(1);
            }
        }
    }

    /** Planted bug: changes during the pause were forgotten. */
    @Test
    void theLastOfManyChanges_isSignalled_onceThePauseIsOver() throws Exception {
        try (ConsoleFixture fixture = console(pausing(Duration.ofSeconds(1)))) {
            prepare(fixture, "alpha", 1);
            try (Browser.Stream alpha = fixture.signedIn().events("/api/v1/namespaces/alpha/events")) {
                await().until(() -> greeted(alpha));
                fixture.backend.join("alpha", FakeBackend.node(2));
                await().until(() -> changed(alpha, "alpha", 2));
                for (int id = 3; id <= 10; id++) {
                    fixture.backend.join("alpha", FakeBackend.node(id));
                }
                await().until(() -> changed(alpha, "alpha", 10));
            }
        }
    }

    private static LiveTimings pausing(Duration pause) {
        return new LiveTimings(200, Duration.ofMillis(20), pause, Duration.ofHours(1), Duration.ofHours(1));
    }

    /** Planted bug: the names of a tick that failed were forgotten. */
    @Test
    void aChangeThatCannotBeRead_isSignalledByALaterTick() throws Exception {
        try (ConsoleFixture fixture = console(ConsoleFixture.quiet(200))) {
            prepare(fixture, "alpha", 1);
            try (Browser.Stream alpha = fixture.signedIn().events("/api/v1/namespaces/alpha/events")) {
                await().until(() -> greeted(alpha));
                fixture.backend.failures.set(2);
                fixture.backend.join("alpha", FakeBackend.node(2));
                await().until(() -> changed(alpha, "alpha", 2));
            }
        }
    }

    @Test
    void fragmentFetchedAfterASignal_holdsTheChange() throws Exception {
        try (ConsoleFixture fixture = console(ConsoleFixture.quiet(200))) {
            prepare(fixture, "alpha", 1);
            Browser browser = fixture.signedIn();
            try (Browser.Stream stream = browser.events("/api/v1/namespaces/alpha/events")) {
                await().until(() -> greeted(stream));
                for (int id = 2; id <= 20; id++) {
                    int revision = id;
                    browser.get("/namespaces/alpha", "HX-Request", "true");
                    fixture.backend.join("alpha", FakeBackend.node(id));
                    await().until(() -> changed(stream, "alpha", revision));
                    assertThat(browser.get("/namespaces/alpha", "HX-Request", "true")
                                    .body())
                            .contains("data-node-id=\"" + id + "\"", "data-revision=\"" + revision + "\"");
                }
            }
        }
    }

    @Test
    void ageIsSignalledWhileThereAreNodes_andAPingFollowsAlways() throws Exception {
        try (ConsoleFixture fixture = console(ConsoleFixture.quick())) {
            Browser browser = fixture.signedIn();
            try (Browser.Stream stream = browser.events("/api/v1/events")) {
                await().until(() -> stream.lines().contains(":"));
                assertThat(stream.lines()).doesNotContain("event: age");
                fixture.backend.found("alpha", 1, List.of(FakeBackend.leader(1)));
                await().until(() -> stream.lines().contains("event: age"));
            }
        }
    }

    @Test
    void viewersBeyondTheCap_areAskedToComeBack_untilOneLeaves() throws Exception {
        try (ConsoleFixture fixture = console(
                new LiveTimings(3, Duration.ofMillis(20), Duration.ZERO, Duration.ofHours(1), Duration.ofMillis(50)))) {
            Browser browser = fixture.signedIn();
            List<Browser.Stream> streams = new ArrayList<>();
            for (int stream = 0; stream < 3; stream++) {
                streams.add(browser.events("/api/v1/events"));
            }
            try (Browser.Stream refused = browser.events("/api/v1/events")) {
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.header("Retry-After")).isEqualTo("10");
            }
            streams.get(0).close();
            await().untilAsserted(() -> {
                Browser.Stream again = browser.events("/api/v1/events");
                streams.add(again);
                assertThat(again.status()).isEqualTo(200);
            });
            for (Browser.Stream stream : streams) {
                stream.close();
            }
        }
    }

    @Test
    void session_takesItsStreamsWithIt() throws Exception {
        try (ConsoleFixture fixture = console(ConsoleFixture.quiet(200))) {
            Browser browser = fixture.signedIn();
            try (Browser.Stream stream = browser.events("/api/v1/events")) {
                await().until(() -> greeted(stream));
                fixture.pass(Duration.ofMinutes(31));
                await().until(stream::ended);
            }
            assertThat(browser.events("/api/v1/events").status()).isEqualTo(401);
        }
    }

    @Test
    void writerIsNeverHeldUp_byBrowsersThatDoNotRead() throws Exception {
        try (ConsoleFixture fixture = console(ConsoleFixture.quiet(200))) {
            prepare(fixture, "alpha", 1);
            Browser browser = fixture.signedIn();
            try (Browser.Stream reads = browser.events("/api/v1/events")) {
                await().until(() -> greeted(reads));
                for (int stream = 0; stream < 20; stream++) {
                    browser.openAndNeverRead("/api/v1/events");
                }
                for (int change = 0; change < 2_000; change++) {
                    fixture.backend.change("alpha", nodes -> nodes);
                }
                await().until(() -> changed(reads, "alpha", 2_001));
            }
        }
    }

    @Test
    void close_endsStreamsAndTheSubscription() throws Exception {
        ConsoleFixture fixture = console(ConsoleFixture.quiet(200));
        try (Browser.Stream stream = fixture.signedIn().events("/api/v1/events")) {
            await().until(() -> greeted(stream));
            fixture.close();
            await().until(stream::ended);
            assertThat(fixture.backend.listeners()).isZero();
            fixture.close();
        }
    }

    private ConsoleFixture console(LiveTimings timings) throws IOException, GeneralSecurityException {
        return new ConsoleFixture(directory, timings);
    }

    private static void prepare(ConsoleFixture fixture, String namespace, int leader) {
        fixture.backend.unannounced(() -> fixture.backend.found(namespace, 1, List.of(FakeBackend.leader(leader))));
    }

    private static boolean greeted(Browser.Stream stream) {
        return stream.lines().contains("event: hello");
    }

    private static boolean changed(Browser.Stream stream, String namespace, long revision) {
        return stream.lines().stream()
                .anyMatch(line ->
                        line.contains("\"" + namespace + "\"") && line.contains("\"revision\":" + revision + "}"));
    }
}
