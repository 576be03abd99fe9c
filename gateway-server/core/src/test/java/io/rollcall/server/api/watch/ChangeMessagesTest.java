package io.rollcall.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.api.registry.RegistryMessages;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.liveness.TestLease;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchChanges;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the cache of encoded changes. */
class ChangeMessagesTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final TestTicker ticker = new TestTicker();
    private final TestClock clock = new TestClock(Instant.parse("2026-11-01T12:00:00.250Z"));
    private final Leases leases = new Leases(ticker);
    private final RegistryMessages messages = new RegistryMessages(leases, clock);
    private final ChangeMessages changes = new ChangeMessages(messages, ticker);
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    private LogEntry entry(int node) {
        return new LogEntry(
                new Change.NodeChanged(alpha.state().node(NodeId.of(node)).orElseThrow(), Optional.empty()), 1);
    }

    private static WatchChange parsed(byte[] bytes) throws InvalidProtocolBufferException {
        return WatchChanges.parseFrom(bytes).getChanges(0);
    }

    @Test
    void aChange_isEncodedOnce_andNeverGetsAnotherChangesEncoding() throws InvalidProtocolBufferException {
        alpha.register(1, 11);
        LogEntry first = entry(1);
        alpha.register(1, 12);
        LogEntry second = new LogEntry(first.change(), 2);
        LogEntry other = entry(1);
        byte[] bytes = changes.encoded(ALPHA, first);
        assertThat(changes.encoded(ALPHA, first)).isSameAs(bytes);
        assertThat(changes.encoded(ALPHA, second)).isNotSameAs(bytes);
        for (LogEntry entry : List.of(first, other, first)) {
            assertThat(parsed(changes.encoded(ALPHA, entry))).isEqualTo(messages.change(ALPHA, entry.change()));
        }
    }

    @Test
    void aWholeHistory_staysEncodedForTheNextWatcher() {
        List<LogEntry> history = LongStream.rangeClosed(1, RegistryStore.RETAINED_ENTRIES)
                .mapToObj(revision -> new LogEntry(new Change.NodeRemoved(revision, NodeId.of(1), Optional.empty()), 1))
                .toList();
        List<byte[]> first =
                history.stream().map(entry -> changes.encoded(ALPHA, entry)).toList();

        for (int index = 0; index < history.size(); index++) {
            assertThat(changes.encoded(ALPHA, history.get(index))).isSameAs(first.get(index));
        }
    }

    @Test
    void lastSeen_isRefreshedAfterHalfASecond() throws InvalidProtocolBufferException {
        alpha.register(1, 11);
        leases.promoted(ALPHA, alpha.state(), Ownership.PERMANENT);
        LogEntry entry = entry(1);
        byte[] bytes = changes.encoded(ALPHA, entry);
        advance(Duration.ofMillis(499));
        TestLease.renew(leases, ALPHA, NodeId.of(1), 11).join();
        assertThat(changes.encoded(ALPHA, entry)).isSameAs(bytes);
        advance(Duration.ofMillis(1));
        WatchChange refreshed = parsed(changes.encoded(ALPHA, entry));
        assertThat(refreshed).isEqualTo(messages.change(ALPHA, entry.change()));
        assertThat(refreshed.getNode().getLastSeen())
                .isGreaterThan(parsed(bytes).getNode().getLastSeen());
    }

    private void advance(Duration duration) {
        ticker.advance(duration);
        clock.advance(duration);
    }
}
