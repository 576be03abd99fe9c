/**
 * Any gateway of a cluster may be asked: what only the one that decides can answer is passed on to it.
 *
 * <pre>
 *   node ──▶ this gateway ──▶ HoldingInterceptor ──▶ PassingInterceptor ──changes──▶ the gateway that decides
 *                                 (waits for one)     PassedHeartbeats ──batches──▶
 * </pre>
 */
@NullMarked
package io.rollcall.server.cluster;

import org.jspecify.annotations.NullMarked;
