/** Finds events in the audit log and in the replicated history, and describes them for the console and the API. */
@NullMarked
package io.rollcall.server.admin.backend.events;

import org.jspecify.annotations.NullMarked;
