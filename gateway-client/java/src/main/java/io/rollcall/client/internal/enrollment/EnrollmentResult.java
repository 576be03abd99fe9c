package io.rollcall.client.internal.enrollment;

import io.rollcall.client.EnrollmentException;
import java.util.Optional;

/**
 * The result of {@link Enrollment#enroll(String, EnrollmentOptions)} or {@link Enrollment#verify}.
 *
 * @param isNew true if this call has enrolled the directory with the join token, or false if an earlier enrollment was
 *     kept
 * @param outage the transient failure, such as an unreachable gateway, that prevented the call from checking whether an
 *     earlier enrollment can still renew its credentials. Empty if there was no such failure.
 */
public record EnrollmentResult(EnrollmentState state, boolean isNew, Optional<EnrollmentException> outage) {}
