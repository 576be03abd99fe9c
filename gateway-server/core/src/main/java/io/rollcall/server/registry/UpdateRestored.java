package io.rollcall.server.registry;

import io.rollcall.server.registry.Restored.RefusedNode;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records what has happened in a {@linkplain Restored restored} namespace (B11). Does nothing if the mark is gone.
 *
 * @param refused the nodes that a gateway has refused
 * @param released the nodes that were refused, and now hold a lease or have been silent for {@link
 *     Restored#FORGET_AFTER}
 * @param endsWait whether the members have had time to return
 * @param now the wall-clock time, for display
 */
public record UpdateRestored(
        Collection<RefusedNode> refused, Collection<RefusedNode> released, boolean endsWait, Instant now)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.RESTORE_UPDATE;
    }

    @Override
    public NamespaceState decide(Draft draft) {
        Bootstrap bootstrap = draft.state().bootstrap();
        bootstrap.restored().ifPresent(before -> {
            List<RefusedNode> remaining = Stream.concat(before.refused().stream(), refused.stream())
                    .filter(node -> !released.contains(node))
                    .distinct()
                    .limit(Restored.MAX_REFUSED)
                    .toList();
            Restored after = new Restored(
                    before.at(),
                    before.isWaiting() && !endsWait,
                    remaining,
                    before.forgetAt(),
                    before.hasWaitingNode());
            draft.set(bootstrap.with(bootstrap.precautions().with(after)), now);
        });
        return draft.state();
    }
}
