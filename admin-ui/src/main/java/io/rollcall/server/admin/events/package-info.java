/** The pages that show recent events from the audit log. */
@NullMarked
package io.rollcall.server.admin.events;

import org.jspecify.annotations.NullMarked;
