/** Authorization for the console: roles, and the facade that restricts the gateway to what a user may access. */
@NullMarked
package io.rollcall.server.admin.viewer;

import org.jspecify.annotations.NullMarked;
