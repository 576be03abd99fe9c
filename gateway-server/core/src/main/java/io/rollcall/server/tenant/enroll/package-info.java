/** Enrollment and renewal: decides which identity a key gets, and serves managed namespaces (E1 to E5). */
@NullMarked
package io.rollcall.server.tenant.enroll;

import org.jspecify.annotations.NullMarked;
