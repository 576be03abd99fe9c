package io.rollcall.client.internal.enrollment;

import io.grpc.CallCredentials;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.EnrollmentException;
import io.rollcall.client.internal.connection.ConnectionFault;
import io.rollcall.client.internal.connection.Dialer;
import io.rollcall.client.internal.connection.Failures;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.connection.TlsDialer;
import io.rollcall.client.internal.credentials.Validity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The dialer for credentials that the gateway has issued and that the client renews. Each renewal creates a new dialer.
 * If a gateway refuses the credentials, the dialer requests a renewal, and reports the refusal as transient for as long
 * as a renewal may fix it.
 */
public record EnrolledDialer(TlsDialer tls, EnrollmentState state, List<Target> targets, Renewer renewer)
        implements Dialer {

    @Override
    public ManagedChannel dial(Target target, Supplier<Duration> handshakeTimeout) {
        return tls.dial(target, handshakeTimeout);
    }

    @Override
    public Optional<ConnectionFault> fault(Target target, StatusRuntimeException failure) {
        if (!ConnectionFault.refusesCredentials(failure)) {
            return tls.fault(target, failure);
        }
        boolean isValid = state.isValidAt(Instant.now());
        String refusal = "gateway " + target + " refuses the credentials of " + state.identity()
                + (isValid ? "" : ", which are valid only from " + state.notBefore() + " to " + state.expiresAt());
        boolean isRenewing = renewer.onRefused(state);
        Optional<CredentialsException> obstacle = renewer.lastFailure();
        if (obstacle.filter(renewer::requiresRestart).isPresent()) {
            return Optional.of(new ConnectionFault(Renewer.RESTART_ADVICE, false, Failures.MUST_RESTART));
        }
        if (obstacle.isPresent()) {
            // Look for a revocation both in this call's failure and in that of the last renewal. If the certificate has
            // expired, the gateway's node port refuses it without checking for a revocation, so only the renewal's
            // failure can show one.
            boolean isRevoked = ConnectionFault.provesRevocation(failure)
                    || (obstacle.get() instanceof EnrollmentException e && EnrollmentFailures.locksOut(e));
            return Optional.of(new ConnectionFault(
                    refusal + ", and their renewal failed: " + obstacle.get().getMessage(),
                    !isRevoked && obstacle.get() instanceof EnrollmentException e && e.isTransient(),
                    isRevoked ? Failures.REVOKED : null));
        }
        if (isRenewing) {
            return Optional.of(new ConnectionFault(refusal + "; renewing them", true));
        }
        boolean isAlert = failure.getStatus().getCode() != Status.Code.UNAUTHENTICATED;
        if (isValid && isAlert && !ConnectionFault.provesRevocation(failure) && renewer.isGatewayLagPlausible()) {
            return tls.fault(target, failure)
                    .map(fault -> new ConnectionFault(
                            fault.message() + "; the certificate was just renewed, so this gateway may be out of date",
                            true));
        }
        return isValid
                ? tls.fault(target, failure)
                : Optional.of(new ConnectionFault(
                        refusal + "; if this process cannot write to their directory, check that"
                                + " 'rollcall enroll --keep' is running",
                        true));
    }

    @Override
    public boolean awaitRenewal(Deadline deadline) {
        try {
            renewer.requestedRenewal().get(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
            return !deadline.isExpired();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException _) {
            return false; // The caller reports the gateway's refusal.
        }
    }

    @Override
    public @Nullable CallCredentials token() {
        return tls.token();
    }

    @Override
    public List<Validity> credentials() {
        return tls.credentials();
    }
}
