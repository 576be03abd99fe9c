package io.rollcall.adminui.gateways;

import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import java.time.Instant;

/**
 * The model of the Gateways page.
 *
 * @param canDismiss whether the user may dismiss a lost or stopped gateway
 * @param now the time of rendering
 */
public record GatewaysModel(GatewayClusterView cluster, boolean canDismiss, Instant now) {}
