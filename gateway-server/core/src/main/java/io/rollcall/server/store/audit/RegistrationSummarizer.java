package io.rollcall.server.store.audit;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.CommandOutcome;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Combines a node's repeated registrations into summary records, so that a node that registers constantly cannot flood
 * the audit log. A registration is summarized only if it exceeds the per-node write rate and changes only the node's
 * incarnation.
 *
 * <p>The first such registration is logged before it is committed, like any other change, and opens a window of
 * {@value #WINDOW_SECONDS} seconds. The node's further registrations in that window share one summary record, which
 * gives the range of revisions that they created.
 *
 * <p>If the gateway crashes before it writes the summary, those revisions are missing from the audit log. The log still
 * shows which revision the namespace reached, because the next startup writes it in a {@code namespace-opened} record.
 *
 * <p>A node is tracked only while its window is open, so the namespace's write rate limits the number of tracked nodes.
 * This class is thread-safe.
 */
final class RegistrationSummarizer {
    static final int WINDOW_SECONDS = 10;

    private static final long WINDOW_NANOS = Duration.ofSeconds(WINDOW_SECONDS).toNanos();

    private final Map<Key, Window> windows = new ConcurrentHashMap<>();
    private final Clock clock;
    private final Ticker ticker;

    RegistrationSummarizer(Clock clock, Ticker ticker) {
        this.clock = clock;
        this.ticker = ticker;
    }

    private record Key(NamespaceName namespace, int node) {}

    /**
     * The registrations of one node that have not been logged yet. Instances need no lock, because they are accessed
     * only inside the atomic compute methods of {@code windows}.
     */
    private static final class Window {
        private final long since;
        private String caller = "";
        private long count;
        private long firstRevision;
        private long lastRevision;
        private long lastIncarnation;

        Window(long since) {
            this.since = since;
        }
    }

    /**
     * Returns whether the registration must be logged individually. If this method returns false, the caller must pass
     * the registration to {@link #add} after committing it.
     */
    boolean needsOwnRecord(CommandOutcome outcome) {
        return windows.putIfAbsent(key(outcome, changed(outcome)), new Window(ticker.read())) == null;
    }

    void add(CommandOutcome outcome) {
        Change.NodeChanged changed = changed(outcome);
        windows.compute(key(outcome, changed), (_, present) -> {
            Window window = present == null ? new Window(ticker.read()) : present;
            window.firstRevision = window.count++ == 0 ? changed.revision() : window.firstRevision;
            window.lastRevision = changed.revision();
            window.lastIncarnation = changed.node().session().incarnation().number();
            window.caller = outcome.identity().id();
            return window;
        });
    }

    private static Change.NodeChanged changed(CommandOutcome outcome) {
        if (outcome.entries().size() == 1
                && outcome.entries().getFirst().change() instanceof Change.NodeChanged changed) {
            return changed;
        }
        throw new IllegalStateException(outcome.name() + " cannot be summarized: it did not change exactly one node");
    }

    private static Key key(CommandOutcome outcome, Change.NodeChanged changed) {
        return new Key(outcome.namespace(), changed.node().id().value());
    }

    /**
     * Stops tracking each node whose time window has ended, and returns the summary events for those nodes.
     *
     * @param includeUnfinished whether to end all windows now
     */
    List<AuditEvent> drain(boolean includeUnfinished) {
        long latest = ticker.read() - (includeUnfinished ? 0 : WINDOW_NANOS);
        List<AuditEvent> summaries = new ArrayList<>();
        for (Key key : windows.keySet()) {
            windows.computeIfPresent(key, (_, window) -> {
                if (window.since - latest > 0) {
                    return window;
                }
                if (window.count > 0) {
                    summaries.add(summary(key, window));
                }
                return null;
            });
        }
        return summaries;
    }

    private AuditEvent summary(Key key, Window window) {
        return AuditEvent.of(clock.instant(), Kind.SUMMARY)
                .in(key.namespace)
                .with("caller", window.caller)
                .with("summarized_event", Kind.CHANGE.logName())
                .with("method", "RegisterNode")
                .with("node", key.node)
                .with("count", window.count)
                .with("first_revision", window.firstRevision)
                .with("last_revision", window.lastRevision)
                .with("last_incarnation", Incarnation.unsigned(window.lastIncarnation))
                .with(
                        "message",
                        window.count + " registrations of node " + key.node
                                + " changed nothing except the node's incarnation");
    }
}
