package io.rollcall.adminui.gateways;

import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import io.rollcall.adminui.ConsoleReports.GatewayMemberView;
import java.time.Instant;
import java.util.List;

/**
 * The model of the Gateways page.
 *
 * @param now the time of rendering
 */
public record GatewaysModel(GatewayClusterView cluster, Instant now) {

    public List<GatewayMemberView> gateways() {
        return cluster.gateways();
    }
}
