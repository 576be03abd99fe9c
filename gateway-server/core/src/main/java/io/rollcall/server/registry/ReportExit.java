package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Handles a node's report that its process is ending (H2). For the cluster's health, this counts like a deregistration
 * or a failure report. Unlike those, it leaves a member for waiting nodes to probe (B4).
 *
 * @param failure the node's description of its failure, or empty if the process ends in order
 * @param now the wall-clock time, for display
 */
public record ReportExit(NodeId id, long incarnationNumber, String failure, Instant now)
        implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.EXIT_REPORT;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "incarnation", Incarnation.unsigned(incarnationNumber));
    }

    @Override
    public NamespaceState decide(Draft draft) {
        Optional<Node> live = draft.state().live(id, incarnationNumber);
        if (live.isPresent()) {
            draft.exit(live.get(), failure, now);
        } else {
            draft.exitLate(id, incarnationNumber);
        }
        return draft.state();
    }
}
