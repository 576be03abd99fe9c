/** The pages that show recent events from the audit log. */
@NullMarked
package io.rollcall.adminui.events;

import org.jspecify.annotations.NullMarked;
