/** What the console shows of the last hour, in memory: leaders, heartbeats, nodes by state, handling times. */
@NullMarked
package io.rollcall.server.console.history;

import org.jspecify.annotations.NullMarked;
