/** Derives diagnoses, events and history from the core for {@code AdminFacade}. Checks no permissions. */
@NullMarked
package io.rollcall.server.admin.backend;

import org.jspecify.annotations.NullMarked;
