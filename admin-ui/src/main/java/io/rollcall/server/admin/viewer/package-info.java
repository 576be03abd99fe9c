/** Authorization for the console: roles, and views of the gateway that are restricted to what a user may access. */
@NullMarked
package io.rollcall.server.admin.viewer;

import org.jspecify.annotations.NullMarked;
