package io.rollcall.server.api;

import io.grpc.stub.StreamObserver;
import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.auth.grpc.CurrentCall;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.error.Replies;
import io.rollcall.server.ops.system.Version;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.v1.HealthCheckResponse;
import java.time.Clock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Implements the HealthCheck method, which requires a client certificate but no token. Thread-safe. */
public final class HealthService {
    private static final double MILLIS_PER_SECOND = 1e3;

    private final Registry registry;
    private final BooleanSupplier isServing;
    private final Predicate<NamespaceRegistry> acceptsWrites;
    private final Clock clock;
    private final ReplyEnvelope envelope;

    /**
     * @param isServing returns false once the gateway is shutting down
     * @param acceptsWrites tests whether this gateway can accept writes for a namespace, either as the namespace's
     *     owner or by forwarding the writes to the owner
     */
    public HealthService(
            Registry registry, BooleanSupplier isServing, Predicate<NamespaceRegistry> acceptsWrites, Clock clock) {
        this.registry = registry;
        this.isServing = isServing;
        this.acceptsWrites = acceptsWrites;
        this.clock = clock;
        this.envelope = new ReplyEnvelope(registry.id());
    }

    public void healthCheck(StreamObserver<HealthCheckResponse> reply) {
        if (!isServing.getAsBoolean()) {
            throw Refusal.SHUTTING_DOWN.because(
                    "the gateway is shutting down; connect to another gateway or retry later");
        }
        NamespaceRegistry namespace = registry.of(CurrentCall.caller().namespace());
        if (!acceptsWrites.test(namespace)) {
            // This gateway can neither apply nor forward the namespace's writes. Fail the health check so that clients
            // do not pick this gateway, where their registration would fail.
            throw NamespaceRegistry.notOwner();
        }
        NamespaceState state = namespace.state();
        Replies.send(
                reply,
                envelope.stamp(HealthCheckResponse.newBuilder(), state)
                        .setStatus("healthy")
                        .setTimestamp(clock.millis() / MILLIS_PER_SECOND)
                        .setVersion(Version.current())
                        .build());
    }
}
