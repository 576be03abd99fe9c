/**
 * The console and the administration API. Their request handlers access the gateway's core module only through
 * {@code AdminFacade}.
 */
@NullMarked
package io.rollcall.server.admin;

import org.jspecify.annotations.NullMarked;
