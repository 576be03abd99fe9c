package io.rollcall.server.registry;

import io.rollcall.server.registry.Restored.RefusedNode;
import java.time.Instant;
import java.util.List;

/**
 * Treats a namespace as {@linkplain Restored restored}, because the gateway has refused nodes whose enrollment it has
 * lost (B7). They cannot present their epoch, but may be running a later one. Does nothing if the mark exists.
 *
 * @param refused at most {@value Restored#MAX_REFUSED} nodes
 * @param now the wall-clock time, for display
 */
public record MarkRolledBack(List<RefusedNode> refused, Instant now) implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.ROLLBACK;
    }

    @Override
    public NamespaceState decide(Draft draft) {
        Bootstrap bootstrap = draft.state().bootstrap();
        if (bootstrap.restored().isEmpty()) {
            draft.set(bootstrap.with(bootstrap.precautions().with(new Restored(now, false, refused, null, null))), now);
        }
        return draft.state();
    }
}
