/** Prometheus HTTP service discovery (http_sd), which lists the nodes of the caller's namespace as scrape targets. */
@NullMarked
package io.rollcall.server.api.httpsd;

import org.jspecify.annotations.NullMarked;
