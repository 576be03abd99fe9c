/** Implements {@code ConsoleBackend}, which gives the console access to the gateway's state. */
@NullMarked
package io.rollcall.server.admin.backend;

import org.jspecify.annotations.NullMarked;
