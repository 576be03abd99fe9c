package io.rollcall.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The members of a gateway cluster. */
public final class GatewayTypes {
    private GatewayTypes() {}

    public record GatewayList(List<Gateway> gateways) {}

    /**
     * @param lag The number of changes in the store that the gateway had not yet applied. Null unless the gateway is
     *     running and the token has a role in all namespaces.
     */
    public record Gateway(
            String id,
            @Schema(values = {"running", "stopped", "lost"}) String state,
            String nodeAddress,
            String consoleUrl,
            String version,
            Instant startedAt,
            int ownedNamespaces,
            boolean isSelf,
            @Nullable Long lag,
            Instant reportedAt) {}
}
