/** Records when the cluster of each epoch ran, and how it ended. */
@NullMarked
package io.rollcall.server.tenant.run;

import org.jspecify.annotations.NullMarked;
