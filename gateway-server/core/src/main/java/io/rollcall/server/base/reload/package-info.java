/** Detects changes to configuration and credential files and applies them without a restart. */
@NullMarked
package io.rollcall.server.base.reload;

import org.jspecify.annotations.NullMarked;
