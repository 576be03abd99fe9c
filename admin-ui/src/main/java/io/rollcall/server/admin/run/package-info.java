/** Shows the runs of a namespace. */
@NullMarked
package io.rollcall.server.admin.run;

import org.jspecify.annotations.NullMarked;
