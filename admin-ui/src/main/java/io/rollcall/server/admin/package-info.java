/**
 * The administrators' browser console. It accesses the gateway only through {@link io.rollcall.server.admin.ConsoleBackend}.
 */
@NullMarked
package io.rollcall.server.admin;

import org.jspecify.annotations.NullMarked;
