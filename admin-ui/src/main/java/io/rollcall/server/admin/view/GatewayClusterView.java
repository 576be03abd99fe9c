package io.rollcall.server.admin.view;

import java.util.List;

/**
 * The state of a gateway cluster.
 *
 * @param gateways the running gateways, including this one, followed by the stopped and lost gateways
 * @param unownedNamespaces the namespaces that no gateway currently owns
 * @param note a warning about the shared store, or empty if there is none
 */
public record GatewayClusterView(List<GatewayMemberView> gateways, List<String> unownedNamespaces, String note) {
    public static final GatewayClusterView NONE = new GatewayClusterView(List.of(), List.of(), "");
}
