package io.rollcall.server.registry;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.Session;
import java.util.Map;

/** Changes the {@link Node#timing} of the given sessions. The reply is the number of sessions that were still live. */
public record ChangeLeaseTimings(Map<Session, LeaseTiming> timings) implements Command<Integer> {

    @Override
    public Integer decide(Draft draft) {
        timings.forEach(
                (session, timing) -> draft.state().live(session).ifPresent(node -> draft.put(node.with(timing))));
        return draft.entries().size();
    }
}
