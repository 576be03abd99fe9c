/** An Apache Pekko extension that forms the cluster through a Rollcall gateway. */
@NullMarked
package io.rollcall.pekko;

import org.jspecify.annotations.NullMarked;
