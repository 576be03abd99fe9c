package io.rollcall.server.admin.backend;

import io.rollcall.server.admin.ConsoleBackend.GatewayView;
import io.rollcall.server.admin.ConsoleBackend.Issue;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.Version;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Describes the gateway itself for the console: its version, addresses, uptime and alarms. Thread-safe. */
public final class GatewaySummary {
    private final Registry registry;
    private final Alarms alarms;
    private final Supplier<String> nodeAddress;
    private final Supplier<String> consoleAddress;
    private final Clock clock;
    private final Instant startedAt;

    /** Both addresses have the form {@code host:port}. They are suppliers because the ports are not open yet. */
    public GatewaySummary(
            Registry registry,
            Alarms alarms,
            Supplier<String> nodeAddress,
            Supplier<String> consoleAddress,
            Clock clock) {
        this.registry = registry;
        this.alarms = alarms;
        this.nodeAddress = nodeAddress;
        this.consoleAddress = consoleAddress;
        this.clock = clock;
        this.startedAt = clock.instant();
    }

    GatewayView view() {
        Set<NamespaceName> served =
                registry.all().stream().map(NamespaceRegistry::name).collect(Collectors.toSet());
        List<Issue> gatewayAlarms = alarms.all().stream()
                .filter(alarm ->
                        alarm.subject().namespace().filter(served::contains).isEmpty())
                .map(alarm -> AttentionRules.of(
                        alarm,
                        alarm.subject().namespace().map(name -> name + ": ").orElse("gateway: ")))
                .toList();
        return new GatewayView(
                Version.current(),
                nodeAddress.get(),
                consoleAddress.get(),
                startedAt,
                Duration.between(startedAt, clock.instant()),
                gatewayAlarms);
    }
}
