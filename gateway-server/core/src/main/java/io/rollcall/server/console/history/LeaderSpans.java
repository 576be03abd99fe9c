package io.rollcall.server.console.history;

import io.rollcall.adminui.NamespaceHistory.LeaderSpan;
import io.rollcall.server.leader.LeaderRegister;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalInt;

/**
 * The leaders of a namespace, one after the other, without a gap: at most {@value #MOST}. Guarded by its owner.
 *
 * <pre>
 *   13:08 node 3, term 40     13:42 none, term 40     13:43 node 7, term 41 …
 * </pre>
 */
final class LeaderSpans {
    static final int MOST = 100;

    /** One span with its instant and its node id. */
    static final int SPAN_BYTES = 96;

    private final ArrayDeque<LeaderSpan> spans = new ArrayDeque<>();

    /** Begins a span if node or term differ from the last one's. */
    void add(LeaderRegister register) {
        OptionalInt node = register.current()
                .map(session -> OptionalInt.of(session.node().value()))
                .orElse(OptionalInt.empty());
        LeaderSpan last = spans.peekLast();
        if (last != null && last.node().equals(node) && last.term() == register.term()) {
            return;
        }
        // The wall clock may have been set back meanwhile.
        boolean isInOrder = last == null || !register.since().isBefore(last.since());
        spans.add(new LeaderSpan(isInOrder ? register.since() : last.since(), node, register.term()));
        if (spans.size() > MOST) {
            spans.removeFirst();
        }
    }

    /** Forgets what ended before that time. */
    void forgetBefore(Instant time) {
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
