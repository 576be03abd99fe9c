package io.rollcall.client;

import java.util.Optional;

/**
 * The result of {@link Enrollment#enroll(String, EnrollmentOptions)} or {@link Enrollment#verify}.
 *
 * <p><b>Not API.</b> This type is public only for Rollcall's command line, and may change in any release.
 *
 * @param isNew whether the directory was enrolled with the join token
 * @param outage the transient failure, if no gateway could confirm that the directory can still renew
 */
public record EnrollmentResult(EnrollmentState state, boolean isNew, Optional<EnrollmentException> outage) {}
