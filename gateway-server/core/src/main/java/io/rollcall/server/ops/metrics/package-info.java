/** The gateway's Prometheus metrics. */
@NullMarked
package io.rollcall.server.ops.metrics;

import org.jspecify.annotations.NullMarked;
