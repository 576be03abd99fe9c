/** The page that shows a managed namespace's settings, CAs, join tokens and enrolled identities. */
@NullMarked
package io.rollcall.server.admin.enrollment;

import org.jspecify.annotations.NullMarked;
