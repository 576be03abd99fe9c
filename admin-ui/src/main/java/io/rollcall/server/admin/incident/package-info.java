/** The incidents of clusters, and the mutes that hide their faults. */
@NullMarked
package io.rollcall.server.admin.incident;

import org.jspecify.annotations.NullMarked;
