/** Prometheus' http_sd: a namespace's nodes as targets, for its own members. */
@NullMarked
package io.rollcall.server.discovery;

import org.jspecify.annotations.NullMarked;
