/** The gateway's Prometheus metrics. */
@NullMarked
package io.rollcall.server.api.metrics;

import org.jspecify.annotations.NullMarked;
