/** The page that lists the members of a gateway cluster. */
@NullMarked
package io.rollcall.adminui.gateways;

import org.jspecify.annotations.NullMarked;
