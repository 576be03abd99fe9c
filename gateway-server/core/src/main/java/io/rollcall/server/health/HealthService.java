package io.rollcall.server.health;

import io.grpc.stub.StreamObserver;
import io.rollcall.server.config.Version;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.Replies;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.grpc.ReplyEnvelope;
import io.rollcall.v1.HealthCheckResponse;
import java.time.Clock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Answers HealthCheck, for every holder of a certificate, without a token. Thread-safe. */
public final class HealthService {
    private static final double MILLIS = 1e3;

    private final Registry registry;
    private final BooleanSupplier isServing;
    private final Predicate<NamespaceRegistry> takesChanges;
    private final Clock clock;
    private final ReplyEnvelope envelope;

    /**
     * @param isServing false once the gateway is shutting down
     * @param takesChanges whether this gateway decides for a namespace, or can pass calls on to the one that does
     */
    public HealthService(
            Registry registry, BooleanSupplier isServing, Predicate<NamespaceRegistry> takesChanges, Clock clock) {
        this.registry = registry;
        this.isServing = isServing;
        this.takesChanges = takesChanges;
        this.clock = clock;
        this.envelope = new ReplyEnvelope(registry.id());
    }

    public void healthCheck(StreamObserver<HealthCheckResponse> reply) {
        if (!isServing.getAsBoolean()) {
            throw Refusal.SHUTTING_DOWN.because("the gateway is about to end; connect to another, or again later");
        }
        NamespaceRegistry namespace = registry.of(CurrentCall.caller().namespace());
        if (!takesChanges.test(namespace)) {
            throw NamespaceRegistry.decidedElsewhere(); // clients would connect here, and register nowhere
        }
        NamespaceState state = namespace.state();
        Replies.send(
                reply,
                envelope.on(HealthCheckResponse.newBuilder(), state)
                        .setStatus("healthy")
                        .setTimestamp(clock.millis() / MILLIS)
                        .setVersion(Version.current())
                        .build());
    }
}
