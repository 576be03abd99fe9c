package io.rollcall.client.internal.connection;

import com.google.protobuf.ByteString;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A check for changed gateway addresses, CAs and revocations that a heartbeat can carry, so that it needs no call of
 * its own.
 *
 * @param version the heartbeat's {@code enrollment_version}
 * @param revocationsSha256 the heartbeat's {@code revocations_sha256}
 * @param onAnswer receives the acknowledgment's answer, and does not block. If it is never called, the check remains
 *     due.
 */
public record DueCheck(String version, ByteString revocationsSha256, Consumer<Answer> onAnswer) {
    /**
     * @param renewalAddresses the enrollment ports at which to renew now, or none if no renewal is needed
     * @param revocations the text of the namespace's revocation list, if it differs from the client's copy
     */
    public record Answer(List<String> renewalAddresses, Optional<String> revocations) {}

    public void addTo(HeartbeatRequest.Builder heartbeat) {
        heartbeat.setEnrollmentVersion(version).setRevocationsSha256(revocationsSha256);
    }

    public void answerWith(HeartbeatResponse reply) {
        onAnswer.accept(new Answer(
                reply.getRenewalAddressesList(),
                reply.hasRevocations() ? Optional.of(reply.getRevocations()) : Optional.empty()));
    }

    /** Supplies the checks of one client. Thread-safe. */
    @FunctionalInterface
    public interface Source {
        /** Returns the next check if it falls due within the given time. Never throws. */
        Optional<DueCheck> within(Duration time);

        /** Stops the checks, because the client is being closed. */
        default void stop() {}
    }
}
