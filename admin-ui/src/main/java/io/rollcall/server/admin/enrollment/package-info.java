/** The join tokens and the CAs of a managed namespace. */
@NullMarked
package io.rollcall.server.admin.enrollment;

import org.jspecify.annotations.NullMarked;
