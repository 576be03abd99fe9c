/**
 * An xDS control plane. Each xDS client receives the nodes of its own namespace as endpoints.
 *
 * <p>Client requests arrive at {@code AdsApi}, which creates an {@code AdsStream} for each stream. The stream's
 * {@code AdsSession} has one {@code ResourceSubscription} per resource type, which tracks the resources that were
 * requested and sent.
 *
 * <p>When the registry changes, the {@code Feed} wakes the namespace's streams. The streams read the current
 * {@code Resources} snapshot from {@code SharedResources}, which refreshes the snapshot at most once per second.
 * {@code Resources} encodes each revision only once for all streams, using {@code Endpoints} and
 * {@code ResourceMessages}.
 *
 * <p>This package does not use the cache of the library java-control-plane. In version 1.0.49, a request for one
 * unknown resource suppressed the responses for all resources of that type. The cache also sent no deletions, and
 * resent rejected resources indefinitely.
 */
@NullMarked
package io.rollcall.xds;

import org.jspecify.annotations.NullMarked;
