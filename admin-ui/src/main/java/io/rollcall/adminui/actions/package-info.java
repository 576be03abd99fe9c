/** The pages on which a user confirms an administrative action, such as removing a node, and gives a reason for it. */
@NullMarked
package io.rollcall.adminui.actions;

import org.jspecify.annotations.NullMarked;
