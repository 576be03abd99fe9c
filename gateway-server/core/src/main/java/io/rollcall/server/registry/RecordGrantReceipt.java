package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Session;
import java.time.Instant;

/**
 * Records that the holder of the grant, a session without an incarnation, has sent a heartbeat (B1). The gateway cannot
 * tell such a session's processes apart. Once the grant has arrived, however, a registration can no longer be the retry
 * after a lost reply, and may come from a restarted process that would create a second cluster.
 *
 * @param now the wall-clock time, for display
 */
public record RecordGrantReceipt(Session session, Instant now) implements Command<NamespaceState> {

    /** Returns whether a heartbeat of this session must be recorded. */
    public static boolean isDue(Session session, Bootstrap bootstrap) {
        return session.incarnation().implicit()
                && session.equals(bootstrap.bootstrapNode())
                && !bootstrap.precautions().isGrantReceived();
    }

    @Override
    public ChangeCause cause() {
        return ChangeCause.GRANT_RECEIPT;
    }

    @Override
    public NamespaceState decide(Draft draft) {
        Bootstrap bootstrap = draft.state().bootstrap();
        if (isDue(session, bootstrap)) {
            draft.set(bootstrap.with(bootstrap.precautions().withGrantReceived()), now);
        }
        return draft.state();
    }
}
