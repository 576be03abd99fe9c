package io.rollcall.server.registry;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.Session;
import java.util.Map;

/**
 * Changes the heartbeat interval and node timeout ({@link Node#timing}) of the given sessions. Sessions that have ended
 * are skipped. The reply is the number of sessions that were changed.
 */
public record ChangeLeaseTimings(Map<Session, LeaseTiming> timings) implements Command<Integer> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.TIMING_CHANGE;
    }

    @Override
    public Integer decide(Draft draft) {
        timings.forEach(
                (session, timing) -> draft.state().live(session).ifPresent(node -> draft.put(node.with(timing))));
        return draft.entries().size();
    }
}
