/**
 * The immutable values that {@code AdminFacade} returns to pages and API routes. This package defines a type only if
 * the gateway's core module has no suitable one.
 */
@NullMarked
package io.rollcall.server.admin.view;

import org.jspecify.annotations.NullMarked;
