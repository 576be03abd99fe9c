/** Connects the console to the audit log: records console actions, and describes records for the Events page. */
@NullMarked
package io.rollcall.server.admin.backend.events;

import org.jspecify.annotations.NullMarked;
