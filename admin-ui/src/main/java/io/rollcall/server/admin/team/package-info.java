/** Lists, creates, configures and deletes teams, and finds who has a role in them. */
@NullMarked
package io.rollcall.server.admin.team;

import org.jspecify.annotations.NullMarked;
