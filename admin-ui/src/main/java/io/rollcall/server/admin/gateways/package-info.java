/** The page that lists the members of a gateway cluster. */
@NullMarked
package io.rollcall.server.admin.gateways;

import org.jspecify.annotations.NullMarked;
