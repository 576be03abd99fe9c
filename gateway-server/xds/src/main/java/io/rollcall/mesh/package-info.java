/**
 * The gateway as a control plane for service meshes: each caller's own namespace over xDS.
 *
 * <pre>
 *   client ──stream──▶ AdsFace ▶ AdsStream ▶ AdsSession ▶ Subscription     what it asked for, and was sent
 *                                    │
 *   registry ──change──▶ Feed ───────┘──▶ SharedResources ▶ Resources ▶ Endpoints ▶ ResourceMessages
 *                                         once a second      of one revision, encoded once for all streams
 * </pre>
 */
@NullMarked
package io.rollcall.mesh;

import org.jspecify.annotations.NullMarked;
