/**
 * Derives diagnoses, events and history from the state of the gateway's core, and supplies them to {@code AdminFacade}.
 * The classes in this package check no permissions.
 */
@NullMarked
package io.rollcall.server.admin.backend;

import org.jspecify.annotations.NullMarked;
