package io.rollcall.server.admin.backend.history;

import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalInt;

/**
 * The leader history of a namespace, as a list of consecutive spans. A span is a period during which neither the term
 * nor the leader changes; a period without a leader is also a span. At most {@value #MAX_SPANS} spans are kept. Callers
 * must synchronize access.
 *
 * <pre>
 *   from 13:08   node 3 is the leader, term 40
 *   from 13:42   no leader, term 40
 *   from 13:43   node 7 is the leader, term 41
 * </pre>
 */
final class LeaderSpans {
    static final int MAX_SPANS = 100;

    /** The approximate memory use of one span in bytes, including its timestamp and node ID. */
    static final int SPAN_BYTES = 96;

    private final ArrayDeque<LeaderSpan> spans = new ArrayDeque<>();

    /** Starts a new span if the leader or term differs from that of the last span. */
    void add(LeaderRegister register) {
        OptionalInt node = register.current()
                .map(session -> OptionalInt.of(session.node().value()))
                .orElse(OptionalInt.empty());
        LeaderSpan last = spans.peekLast();
        if (last != null && last.node().equals(node) && last.term() == register.term()) {
            return;
        }
        // If the wall clock was set back, start the new span at the same time as the previous span, so that the spans
        // stay in order.
        boolean isInOrder = last == null || !register.since().isBefore(last.since());
        spans.add(new LeaderSpan(isInOrder ? register.since() : last.since(), node, register.term()));
        if (spans.size() > MAX_SPANS) {
            spans.removeFirst();
        }
    }

    /** Removes the spans that ended before the given time. */
    void removeBefore(Instant time) {
        while (spans.size() > 1) {
            LeaderSpan first = spans.removeFirst();
            if (spans.getFirst().since().isAfter(time)) {
                spans.addFirst(first);
                return;
            }
        }
    }

    List<LeaderSpan> all() {
        return List.copyOf(spans);
    }
}
