/** The client certificates that administrators have blocked. */
@NullMarked
package io.rollcall.server.tenant.blocklist;

import org.jspecify.annotations.NullMarked;
