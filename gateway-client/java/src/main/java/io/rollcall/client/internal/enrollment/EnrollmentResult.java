package io.rollcall.client.internal.enrollment;

import io.rollcall.client.EnrollmentException;
import java.util.Optional;

/**
 * The result of {@link Enrollment#enroll(String, EnrollmentOptions)} or {@link Enrollment#verify}.
 *
 * @param isNew whether the directory was enrolled with the join token
 * @param outage the transient failure, if no gateway could confirm that the directory can still renew
 */
public record EnrollmentResult(EnrollmentState state, boolean isNew, Optional<EnrollmentException> outage) {}
