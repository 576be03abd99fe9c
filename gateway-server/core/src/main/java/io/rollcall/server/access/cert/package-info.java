/** Validates X.509 certificate chains against trust bundles and revocation lists (RFC 5280). */
@NullMarked
package io.rollcall.server.access.cert;

import org.jspecify.annotations.NullMarked;
