/** The page that guides a user through connecting a new node. */
@NullMarked
package io.rollcall.server.admin.jointoken.connect;

import org.jspecify.annotations.NullMarked;
