/**
 * Authorization: checks that the caller has the permission that the method requires, as declared in the .proto file.
 */
@NullMarked
package io.rollcall.server.access.permissions;

import org.jspecify.annotations.NullMarked;
