/** The port to the service-mesh face (xDS), whose implementation comes in a jar of its own: gateway-server/xds. */
@NullMarked
package io.rollcall.server.mesh;

import org.jspecify.annotations.NullMarked;
