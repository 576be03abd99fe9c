package io.rollcall.server.admin.security;

import io.rollcall.admin.SecurityTypes.RefusalCount;
import io.rollcall.server.admin.view.GatewayEvent;
import java.util.List;

/**
 * A refusal reason, together with the callers that the gateway most recently refused for that reason.
 *
 * @param latest the latest refusal for each caller and IP address, newest first
 */
public record RefusedCallers(RefusalCount reason, List<GatewayEvent> latest) {
    /**
     * Returns advice on how to fix these refusals. If refused callers are listed, the result has the advice for each
     * caller's specific problem. Otherwise, it has the general advice for this refusal reason.
     */
    public List<String> remedies() {
        return latest.isEmpty()
                ? List.of(reason.remedy())
                : latest.stream()
                        .map(event -> event.failure().remedy())
                        .distinct()
                        .toList();
    }
}
