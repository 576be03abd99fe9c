/** The server for Prometheus HTTP service discovery (http_sd), which lists a namespace's nodes as scrape targets. */
@NullMarked
package io.rollcall.adminui.httpsd;

import org.jspecify.annotations.NullMarked;
