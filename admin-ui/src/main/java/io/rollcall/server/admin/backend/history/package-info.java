/** Keeps one hour of history in memory for the console: leaders, heartbeats, node counts and call latency. */
@NullMarked
package io.rollcall.server.admin.backend.history;

import org.jspecify.annotations.NullMarked;
