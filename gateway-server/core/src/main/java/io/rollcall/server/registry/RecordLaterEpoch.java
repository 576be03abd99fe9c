package io.rollcall.server.registry;

import java.time.Instant;
import java.util.Map;

/**
 * Remembers the {@link LaterEpoch} of a member whose registration was refused. Keeps only the highest one. Does nothing
 * where only a reset ends an epoch, because no grant can follow there without an operator.
 *
 * @param now the wall-clock time, for display
 */
public record RecordLaterEpoch(LaterEpoch later, BootstrapPolicy policy, Instant now)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.LATER_EPOCH;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("member_of_epoch", later.number());
    }

    /** Returns whether the command would change the state. */
    public boolean changes(NamespaceState state) {
        Bootstrap bootstrap = state.bootstrap();
        LaterEpoch known = bootstrap.precautions().laterEpoch();
        return bootstrap.confirmed()
                && !bootstrap.needsReset(policy)
                && later.number() > (known == null ? bootstrap.epoch() : known.number());
    }

    @Override
    public NamespaceState decide(Draft draft) {
        if (changes(draft.state())) {
            Bootstrap bootstrap = draft.state().bootstrap();
            draft.set(bootstrap.with(bootstrap.precautions().with(later)), now);
        }
        return draft.state();
    }
}
