package io.rollcall.server.admin.gateway;

import io.rollcall.server.admin.view.GatewayClusterView;
import java.time.Instant;

/**
 * The model of the Gateways page.
 *
 * @param canDismiss whether the user may dismiss a lost or stopped gateway
 * @param now the time of rendering
 */
public record GatewaysModel(GatewayClusterView cluster, boolean canDismiss, Instant now) {}
