/** Lists, creates and revokes the join tokens of a managed namespace. */
@NullMarked
package io.rollcall.server.admin.jointoken;

import org.jspecify.annotations.NullMarked;
