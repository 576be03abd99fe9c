/** Authorization for the console: roles, and views of the gateway that are restricted to what a user may access. */
@NullMarked
package io.rollcall.adminui.viewer;

import org.jspecify.annotations.NullMarked;
