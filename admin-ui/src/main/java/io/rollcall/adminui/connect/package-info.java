/** The page that guides a user through connecting a new node. */
@NullMarked
package io.rollcall.adminui.connect;

import org.jspecify.annotations.NullMarked;
