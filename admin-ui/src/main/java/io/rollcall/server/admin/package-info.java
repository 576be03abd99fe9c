/** The console and the administration API, whose routes reach the core only through {@code AdminFacade}. */
@NullMarked
package io.rollcall.server.admin;

import org.jspecify.annotations.NullMarked;
