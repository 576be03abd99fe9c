/** The entry point of the gateway process. It parses the arguments and wires the components in dependency order. */
@NullMarked
package io.rollcall.server;

import org.jspecify.annotations.NullMarked;
