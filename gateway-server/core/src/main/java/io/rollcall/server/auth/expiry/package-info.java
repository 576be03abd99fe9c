/** Warns about credentials that expire soon, and finds the nodes that have failed because of their credentials. */
@NullMarked
package io.rollcall.server.auth.expiry;

import org.jspecify.annotations.NullMarked;
