/** The issuance and renewal of the gateway's own server certificate and peer certificate. */
@NullMarked
package io.rollcall.server.cluster.pki;

import org.jspecify.annotations.NullMarked;
