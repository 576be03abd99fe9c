package io.rollcall.cli;

import io.rollcall.cli.Diagnostics.Finding;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.internal.enrollment.Enrollment;
import io.rollcall.client.internal.enrollment.EnrollmentState;
import java.time.Duration;
import java.time.Instant;

/** The checks that the {@code doctor} command runs once for an enrolled directory. They change no file. */
final class EnrollmentDiagnostics {
    /** A running client or sidecar starts a renewal within this time after it is due. */
    private static final Duration RENEWAL_TOLERANCE = Duration.ofSeconds(15);

    private EnrollmentDiagnostics() {}

    static Finding schedule(EnrollmentState state, boolean isWritable, Instant now) {
        String enrolled = "enrolled as " + state.identity() + " of namespace " + state.namespace() + "; ";
        if (state.damage().isPresent()) {
            return Finding.warning(
                    "enrollment",
                    enrolled + "the directory needs a renewal: "
                            + state.damage().get());
        }
        Duration remaining = Duration.between(now, state.renewAt());
        if (state.isValidAt(now) && !remaining.plus(RENEWAL_TOLERANCE).isNegative()) {
            return Finding.ok(
                    "enrollment",
                    enrolled + "the next renewal is due "
                            + (remaining.isNegative() ? "now" : "in " + Formats.duration(remaining))
                            + (isWritable ? "" : ", by another process, because this user cannot write the directory"));
        }
        return Finding.warning(
                "enrollment",
                enrolled + "the renewal was due at " + state.renewAt() + ", and the credentials "
                        + (now.isBefore(state.expiresAt()) ? "expire" : "expired") + " at " + state.expiresAt()
                        + "; they are renewed only while a client or 'rollcall enroll --keep' is running"
                        + (isWritable ? "" : " as a user who can write the directory"));
    }

    static Finding renewal(Enrollment enrollment) {
        try {
            enrollment.checkRenewal();
            return Finding.ok("renewal", "the enrollment port is reachable, and the key is still enrolled");
        } catch (CredentialsException e) {
            return Finding.failure("renewal", String.valueOf(e.getMessage()));
        }
    }
}
