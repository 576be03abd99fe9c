/** The authenticated connections between the gateways of a gateway cluster. */
@NullMarked
package io.rollcall.server.cluster.peer;

import org.jspecify.annotations.NullMarked;
