/** Keeps a restore from bringing back the access that was taken away after its backup. */
@NullMarked
package io.rollcall.server.tenant.restore;

import org.jspecify.annotations.NullMarked;
