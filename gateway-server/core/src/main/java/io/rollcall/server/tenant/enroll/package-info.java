/** Enrollment and renewal: decides which identity a key gets, and issues its credentials (E1 to E6). */
@NullMarked
package io.rollcall.server.tenant.enroll;

import org.jspecify.annotations.NullMarked;
