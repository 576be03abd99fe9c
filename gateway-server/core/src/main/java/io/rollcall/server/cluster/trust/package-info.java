/**
 * Detects that gateways differ in their CAs, CRLs, signing keys or authentication settings.
 *
 * <pre>
 *   TrustComparison       compares this gateway's digests with those of the other gateways
 *   PublishedDigests      exchanges the digests through etcd
 *   TrustMismatchAlarms   raises an alarm if a difference lasts
 * </pre>
 */
@NullMarked
package io.rollcall.server.cluster.trust;

import org.jspecify.annotations.NullMarked;
