package io.rollcall.server.admin.api;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.admin.view.GatewayMemberView;
import io.rollcall.server.admin.viewer.Viewer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Serves {@code /api/v1/gateways}, which lists the members of the gateway cluster. */
public final class GatewaysApi {
    public void register(RoutesConfig routes) {
        routes.get(
                "/api/v1/gateways",
                ctx -> ctx.json(Viewer.of(ctx).facade().reports().gatewayCluster().gateways().stream()
                        .map(Gateway::of)
                        .toList()));
    }

    /**
     * @param state {@code running}, {@code stopped} or {@code lost}
     * @param ownedNamespaces how many of the user's namespaces the gateway owns
     * @param lag the replication lag; null unless the gateway is running and the user has access to all namespaces
     */
    record Gateway(
            String id,
            String state,
            String nodeAddress,
            String consoleUrl,
            String version,
            Instant startedAt,
            int ownedNamespaces,
            boolean isSelf,
            @Nullable Long lag,
            Instant reportedAt) {
        static Gateway of(GatewayMemberView member) {
            return new Gateway(
                    member.id(),
                    member.state().label(),
                    member.nodeAddress(),
                    member.consoleUrl(),
                    member.version(),
                    member.startedAt(),
                    member.ownedNamespaces().size(),
                    member.isSelf(),
                    member.lag().isEmpty() ? null : member.lag().getAsLong(),
                    member.reportedAt());
        }
    }
}
