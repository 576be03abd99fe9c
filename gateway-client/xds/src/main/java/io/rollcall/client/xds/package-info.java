/** Channel credentials that let gRPC's xDS client authenticate to a gateway with a certificate and a token. */
@NullMarked
package io.rollcall.client.xds;

import org.jspecify.annotations.NullMarked;
