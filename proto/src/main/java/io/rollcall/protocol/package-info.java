/**
 * The parts of the protocol that {@code gateway.proto} cannot express, and on which the gateway and the clients must
 * agree: the join token, the limits on fields, the states of a node, and the status that a supervisor publishes.
 *
 * <p><b>Not API.</b> Only Rollcall's own modules may use this package, which may change in any release.
 */
@NullMarked
package io.rollcall.protocol;

import org.jspecify.annotations.NullMarked;
