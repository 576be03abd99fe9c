/**
 * Enrolls and renews a credentials directory. {@code Renewer} decides when to renew, {@code Enrollment} sends the
 * request through an {@code EnrollmentPort}, and {@code EnrollmentWriter} replaces the files atomically.
 */
@NullMarked
package io.rollcall.client.internal.enrollment;

import org.jspecify.annotations.NullMarked;
