/** Leader tracking: the value types for terms, claims and conflicts, and the rules for accepting a leader report. */
@NullMarked
package io.rollcall.server.registry.leader;

import org.jspecify.annotations.NullMarked;
