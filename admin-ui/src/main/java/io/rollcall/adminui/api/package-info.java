/** The JSON API under {@code /api/v1}, which returns the data that the console's pages show. */
@NullMarked
package io.rollcall.adminui.api;

import org.jspecify.annotations.NullMarked;
