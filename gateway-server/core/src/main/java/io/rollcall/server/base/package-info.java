/** Value types, settings, errors, threads and alarms, which all other parts use. */
@NullMarked
package io.rollcall.server.base;

import org.jspecify.annotations.NullMarked;
