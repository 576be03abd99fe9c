/** The immutable values that the facade returns where the core has no suitable type. */
@NullMarked
package io.rollcall.server.admin.view;

import org.jspecify.annotations.NullMarked;
