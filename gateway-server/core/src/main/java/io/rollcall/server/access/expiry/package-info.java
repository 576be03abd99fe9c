/** Warns about credentials that expire soon, and finds the nodes that have failed because of their credentials. */
@NullMarked
package io.rollcall.server.access.expiry;

import org.jspecify.annotations.NullMarked;
