package io.rollcall.server.registry;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Stores what only the owner of a {@linkplain Restored restored} namespace knows about the wait, so that every gateway
 * shows the same (H1). No grant depends on these values. Does nothing if the mark is gone.
 *
 * @param now the wall-clock time, for display
 */
public record RecordRestoreOutlook(@Nullable Instant forgetAt, boolean hasWaitingNode, Instant now)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.RESTORE_OUTLOOK;
    }

    @Override
    public NamespaceState decide(Draft draft) {
        Bootstrap bootstrap = draft.state().bootstrap();
        bootstrap.restored().ifPresent(before -> {
            Restored after = new Restored(before.at(), before.isWaiting(), before.refused(), forgetAt, hasWaitingNode);
            draft.set(bootstrap.with(bootstrap.precautions().with(after)), now);
        });
        return draft.state();
    }
}
