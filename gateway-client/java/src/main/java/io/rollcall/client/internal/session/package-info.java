/**
 * Keeps a node registered. {@code SessionLoop} sends the heartbeats and registers again. For a cluster member, {@code
 * StartFinder} decides whether it bootstraps, joins or waits, and {@code MemberReports} sends its reports.
 */
@NullMarked
package io.rollcall.client.internal.session;

import org.jspecify.annotations.NullMarked;
