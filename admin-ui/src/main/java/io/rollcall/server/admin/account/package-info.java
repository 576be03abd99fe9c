/** Console accounts and API tokens, each of which grants a role in some or all namespaces. */
@NullMarked
package io.rollcall.server.admin.account;

import org.jspecify.annotations.NullMarked;
