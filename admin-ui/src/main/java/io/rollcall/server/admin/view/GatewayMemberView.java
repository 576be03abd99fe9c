package io.rollcall.server.admin.view;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * A member of the gateway cluster.
 *
 * @param id the gateway's id, which is stable across restarts
 * @param nodeAddress the address to which nodes connect, as {@code host:port}
 * @param consoleUrl the URL of the gateway's console
 * @param ownedNamespaces the namespaces that the gateway owns
 * @param problem the reason why the gateway cannot own namespaces, or empty if there is none or the user may
 *     not see it
 * @param isSelf whether this is the gateway that serves the request
 * @param lag the number of changes in the shared store that the gateway had not yet applied when it last reported
 *     its status, or empty if the gateway is not running or the user may not see that number
 * @param reportedAt the time at which the gateway last reported its status
 */
public record GatewayMemberView(
        String id,
        GatewayState state,
        String nodeAddress,
        String consoleUrl,
        String version,
        Instant startedAt,
        List<String> ownedNamespaces,
        String problem,
        boolean isSelf,
        OptionalLong lag,
        Instant reportedAt) {}
