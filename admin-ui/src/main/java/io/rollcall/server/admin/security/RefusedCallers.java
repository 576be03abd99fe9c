package io.rollcall.server.admin.security;

import io.rollcall.server.admin.view.GatewayEvent;
import io.rollcall.server.admin.view.RefusalCount;
import java.util.List;

/**
 * A refusal reason, together with the callers that the gateway most recently refused for that reason.
 *
 * @param latest the latest refusal for each caller and IP address, newest first
 */
public record RefusedCallers(RefusalCount reason, List<GatewayEvent> latest) {
    /**
     * Returns the remedies for the callers' specific causes, or the reason's general remedy if there are no callers.
     */
    public List<String> remedies() {
        return latest.isEmpty()
                ? List.of(reason.remedy())
                : latest.stream().map(GatewayEvent::remedy).distinct().toList();
    }
}
