/** Serves the gateway's Prometheus metrics at {@code /metrics}. */
@NullMarked
package io.rollcall.adminui.metrics;

import org.jspecify.annotations.NullMarked;
