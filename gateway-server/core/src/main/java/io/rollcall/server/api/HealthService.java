package io.rollcall.server.api;

import io.grpc.stub.StreamObserver;
import io.rollcall.process.Version;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.api.health.Readiness;
import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.error.Replies;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.tenant.enroll.Rollout;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.HealthCheckResponse;
import java.time.Clock;
import java.util.Optional;

/** Implements the HealthCheck method, which requires a client certificate but no token. Thread-safe. */
public record HealthService(
        Registry registry, Readiness readiness, Optional<Rollout> rollout, ReplyEnvelope envelope, Clock clock) {
    private static final double MILLIS_PER_SECOND = 1e3;

    public void healthCheck(HealthCheckRequest request, StreamObserver<HealthCheckResponse> reply) {
        if (!readiness.isServing()) {
            throw Refusal.SHUTTING_DOWN.because(
                    "the gateway is shutting down; connect to another gateway or retry later");
        }
        if (registry.freshness().isBehind()) {
            throw RefusedException.gatewayBehind();
        }
        NamespaceRegistry namespace = registry.of(CurrentCall.caller().namespace());
        String installed = request.getEnrollmentVersion();
        if (installed.isEmpty() && request.getRevocationsSha256().isEmpty() && !readiness.acceptsWrites(namespace)) {
            // This gateway can neither apply nor forward the namespace's writes. Fail the health check so that clients
            // do not pick this gateway, where their registration would fail.
            throw NamespaceRegistry.notOwner();
        }
        NamespaceState state = namespace.barrier().readNow();
        HealthCheckResponse.Builder response = envelope.stamp(HealthCheckResponse.newBuilder(), state)
                .setStatus("healthy")
                .setTimestamp(clock.millis() / MILLIS_PER_SECOND)
                .setVersion(Version.current());
        if (!installed.isEmpty() && rollout.isPresent()) {
            response.addAllRenewalAddresses(rollout.get().check(CurrentCall.caller(), installed));
        }
        rollout.flatMap(it -> it.changedRevocations(CurrentCall.caller(), request.getRevocationsSha256()))
                .ifPresent(response::setRevocations);
        Replies.send(reply, response.build());
    }
}
