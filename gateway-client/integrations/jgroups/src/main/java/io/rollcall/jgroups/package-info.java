/** A JGroups discovery protocol that finds members through a Rollcall gateway. */
@NullMarked
package io.rollcall.jgroups;

import org.jspecify.annotations.NullMarked;
