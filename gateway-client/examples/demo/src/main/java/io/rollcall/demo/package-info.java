/**
 * Demo nodes, which form a Ratis group in one namespace and a JGroups cluster in another. From time to time, a node is
 * killed and restarted.
 *
 * <p>{@code Demo} starts the {@code Gateways} and the {@code Fleet}, which starts, kills and restarts one {@code DemoNode}
 * process per node. {@code RatisCounter} and {@code JGroupsBroadcast} show how an application uses
 * the adapters.
 */
@NullMarked
package io.rollcall.demo;

import org.jspecify.annotations.NullMarked;
