package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.util.Map;

/**
 * Applies the update that a node sends along with its failure, because the last metadata often shows how far the program
 * has come. Unlike a registration, this never starts a session.
 */
public record RecordLastUpdate(NodeId id, long incarnationNumber, NodeDetails update, NodeQuotas quotas)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.LAST_UPDATE;
    }

    @Override
    public int estimatedBytes() {
        return update.estimatedBytes();
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "incarnation", Incarnation.unsigned(incarnationNumber));
    }

    @Override
    public NamespaceState decide(Draft draft) {
        draft.state().live(id, incarnationNumber).ifPresent(node -> {
            NodeDetails details = node.details().updatedBy(update);
            RegisterNode.checkMetadataQuota(draft.state(), id, details, quotas);
            if (!details.equals(node.details())) {
                draft.put(node.with(details));
            }
        });
        return draft.state();
    }
}
