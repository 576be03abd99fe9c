/**
 * The administrative operations, such as removing a node, and the pages on which a user confirms an operation and gives
 * a reason for it.
 */
@NullMarked
package io.rollcall.server.admin.actions;

import org.jspecify.annotations.NullMarked;
