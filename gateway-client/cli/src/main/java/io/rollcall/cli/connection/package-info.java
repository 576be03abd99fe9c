/** How commands reach the gateway, through the administration API or the node port. */
@NullMarked
package io.rollcall.cli.connection;

import org.jspecify.annotations.NullMarked;
