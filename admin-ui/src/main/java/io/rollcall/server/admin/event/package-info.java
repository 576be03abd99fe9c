/** The pages and API routes that show events from the audit log. */
@NullMarked
package io.rollcall.server.admin.event;

import org.jspecify.annotations.NullMarked;
