package io.rollcall.server.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A backend that simulates internal errors. Looking up a namespace throws, and so does accessing the overview, reports,
 * actions or admission settings.
 */
final class BrokenBackend implements ConsoleBackend {
    @Override
    public GatewayView gateway() {
        return new GatewayView(
                "0.1.0-test", "localhost:8090", "localhost:8443", Instant.now(), Duration.ZERO, List.of());
    }

    @Override
    public Duration stateAge() {
        return Duration.ZERO;
    }

    @Override
    public boolean hasCompleteNodeList(String name) {
        return true;
    }

    @Override
    public boolean isBehind() {
        return false;
    }

    @Override
    public List<NamespaceSummary> namespaces() {
        return List.of();
    }

    @Override
    public Optional<NamespaceSummary> summary(String name) {
        throw new IllegalStateException("simulated failure");
    }

    @Override
    public Optional<NamespaceDetail> namespace(String name) {
        throw new IllegalStateException("simulated failure");
    }

    @Override
    public OverviewBackend overview() {
        throw new IllegalStateException("simulated failure");
    }

    @Override
    public ConsoleReports reports() {
        throw new IllegalStateException("simulated failure");
    }

    @Override
    public ConsoleActions actions() {
        throw new IllegalStateException("simulated failure");
    }

    @Override
    public ConsoleAdmission admission() {
        throw new IllegalStateException("simulated failure");
    }

    @Override
    public ConsoleDeletion deletion() {
        throw new IllegalStateException("simulated failure");
    }

    @Override
    public ConsoleEnrollment enrollment() {
        throw new IllegalStateException("simulated failure");
    }

    @Override
    public Subscription onChange(Consumer<String> listener) {
        return () -> {};
    }
}
