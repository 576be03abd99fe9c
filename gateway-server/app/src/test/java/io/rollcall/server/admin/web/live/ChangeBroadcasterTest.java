package io.rollcall.server.admin.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestNode;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.TestTicker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests when events are sent, and what they cost. The broadcaster reads a real gateway, but is not subscribed to it.
 * Only the test reports changes and runs ticks, so no background work can cause an event.
 */
class ChangeBroadcasterTest {
    private static final Duration MIN_INTERVAL = LiveTimings.defaults().minEventInterval();
    private static final Duration AGE_INTERVAL = LiveTimings.defaults().ageRefreshInterval();
    private static final Duration PING_INTERVAL = LiveTimings.defaults().pingInterval();
    private static final Duration NANOSECOND = Duration.ofNanos(1);

    private final TestTicker ticker = new TestTicker();
    private final ChangeBroadcaster broadcaster = new ChangeBroadcaster(
            new FakeFreshness(),
            new Tenants(),
            new LiveTimings(200, Duration.ofDays(1), MIN_INTERVAL, AGE_INTERVAL, PING_INTERVAL),
            ticker);
    private GatewayFixture fixture;
    private Viewer viewer;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        fixture = new GatewayFixture(directory, GatewayFixture.changesOnlyTimings(1));
        viewer = new Viewer(new Actor("ana", "10.4.7.2", List.of()).administrator(), fixture.facade(), () -> true);
    }

    @AfterEach
    void stop() {
        broadcaster.close();
        fixture.close();
    }

    @Test
    void constantChanges_produceOneEventPerInterval_whichHasTheLastChange() throws IOException {
        RecordedStream alpha = open(Optional.of("alpha"));
        RecordedStream beta = open(Optional.of("beta"));
        join("alpha", 1);
        assertThat(alpha.take()).containsExactly(changed("alpha", 1));

        join("alpha", 2);
        join("alpha", 3);
        join("beta", 6);
        tickAfter(MIN_INTERVAL.minus(NANOSECOND));
        assertThat(alpha.take()).isEmpty();
        assertThat(beta.take()).as("each group has its own interval").containsExactly(changed("beta", 1));

        tickAfter(NANOSECOND);
        assertThat(alpha.take()).containsExactly(changed("alpha", 3));

        tickAfter(MIN_INTERVAL);
        assertThat(alpha.take()).isEmpty();
    }

    /** The cost of a change must depend neither on the number of other namespaces nor on the number of streams. */
    @Test
    void change_isReadOncePerStreamGroup() throws IOException {
        join("beta", 6);
        List<RecordedStream> all = List.of(open(Optional.empty()), open(Optional.empty()));
        List<RecordedStream> alpha = List.of(open(Optional.of("alpha")), open(Optional.of("alpha")));
        RecordedStream beta = open(Optional.of("beta"));
        AtomicInteger summaries = new AtomicInteger();
        fixture.gateway.onSummary(summaries::incrementAndGet);

        join("alpha", 1);

        assertThat(summaries).hasValue(2);
        assertThat(all).map(RecordedStream::take).containsOnly(List.of(changed("alpha", 2)));
        assertThat(alpha).map(RecordedStream::take).containsOnly(List.of(changed("alpha", 1)));
        assertThat(beta.take()).isEmpty();
    }

    @Test
    void ageEvents_requireNodes_butPingsAreAlwaysSent() throws IOException {
        RecordedStream all = open(Optional.empty());
        tickAfter(PING_INTERVAL.minus(NANOSECOND));
        assertThat(all.take()).isEmpty();

        join("alpha", 1);
        tickAfter(NANOSECOND);
        assertThat(all.take()).containsExactly(changed("alpha", 1), "ping {}");

        tickAfter(AGE_INTERVAL.minus(NANOSECOND.multipliedBy(2)));
        assertThat(all.take()).isEmpty();
        tickAfter(NANOSECOND);
        assertThat(all.take()).containsExactly("age {\"revision\":1}");
    }

    private RecordedStream open(Optional<String> namespace) throws IOException {
        RecordedStream stream = new RecordedStream(broadcaster.openStream(viewer, namespace));
        assertThat(stream.take()).singleElement().asString().startsWith("hello");
        return stream;
    }

    /** Registers a node, reports the change and runs a tick, while no time passes. */
    private void join(String namespace, int id) {
        fixture.join(namespace, TestNode.node(id));
        broadcaster.changed(namespace);
        broadcaster.tickNow().join();
    }

    private void tickAfter(Duration time) {
        ticker.advance(time);
        broadcaster.tickNow().join();
    }

    private static String changed(String namespace, long revision) {
        return "changed {\"namespaces\":[\"" + namespace + "\"],\"revision\":" + revision + "}";
    }
}
