package io.rollcall.server.admin.view;

import io.rollcall.server.registry.advice.Issue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The state of the gateway itself.
 *
 * @param address the address to which nodes connect, as {@code host:port}
 * @param issues the gateway-wide issues, together with the issues of namespaces that the gateway does not serve,
 *     because the console does not list those namespaces
 */
public record GatewayView(
        String version,
        String address,
        ConsoleAddress console,
        Instant startedAt,
        Duration uptime,
        List<Issue> issues) {}
