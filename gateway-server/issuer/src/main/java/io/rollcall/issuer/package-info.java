/**
 * Issues X.509 certificates and JSON Web Tokens with Bouncy Castle and Nimbus. The gateway uses this package for
 * enrollment, and the development CA uses it for local testing. It validates nothing and stores nothing.
 */
@NullMarked
package io.rollcall.issuer;

import org.jspecify.annotations.NullMarked;
