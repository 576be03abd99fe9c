/**
 * Keeps a node registered. {@code SessionLoop} sends the heartbeats, and registers the node again when necessary, for
 * example after its lease has expired. If the node is a cluster member, {@code StartFinder} decides whether the node
 * bootstraps, joins or waits, and {@code MemberReports} sends the node's reports to the gateway.
 */
@NullMarked
package io.rollcall.client.internal.session;

import org.jspecify.annotations.NullMarked;
