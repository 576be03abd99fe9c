/** Sign-in through an OpenID Connect (OIDC) provider. This is the only console package that depends on Nimbus. */
@NullMarked
package io.rollcall.server.admin.auth.oidc;

import org.jspecify.annotations.NullMarked;
