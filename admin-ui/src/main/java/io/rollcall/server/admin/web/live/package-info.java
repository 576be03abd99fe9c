/**
 * Uses server-sent events to notify open browser pages that their data has changed. One thread serves all streams
 * without blocking, and each stream holds at most one pending event.
 */
@NullMarked
package io.rollcall.server.admin.web.live;

import org.jspecify.annotations.NullMarked;
