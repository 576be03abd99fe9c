package io.rollcall.systemtests.console;

import io.rollcall.server.admin.AdminConsole;
import io.rollcall.server.admin.AdminConsole.Settings;
import io.rollcall.server.admin.ConsoleBackend;
import io.rollcall.server.admin.ConsoleBackend.Subscription;
import io.rollcall.server.admin.TestConsoles;
import io.rollcall.server.api.health.HealthProbes;
import io.rollcall.server.api.metrics.MetricsEndpoint;
import io.rollcall.server.api.metrics.ScrapeToken;
import io.rollcall.server.store.sqlite.SqliteRecordStore;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Lists the console's HTTP routes by querying the console itself. A test that iterates over this list automatically
 * covers newly added routes.
 */
final class ConsoleRoutes {
    /** Routes that serve no tenant data: they are either global or specific to the signed-in user. */
    static final Set<String> NON_TENANT_ROUTES = Set.of(
            "/account",
            "/assets/{version}/{name}",
            "/livez",
            "/metrics",
            "/password",
            "/readyz",
            "/signin",
            "/signout");

    private ConsoleRoutes() {}

    /**
     * Returns all routes of the console. Starts a temporary console with a stub backend to list them.
     *
     * @param scratch the data directory for the temporary console
     */
    static SortedSet<String> all(RunningGateway gateway, Path scratch) throws IOException {
        Files.createDirectories(scratch);
        Path identity = gateway.certs().dir().resolve("gateway");
        Settings settings =
                TestConsoles.settings(0, identity.resolve("cert.pem"), identity.resolve("key.pem"), scratch);
        try (SqliteRecordStore store = SqliteRecordStore.open(scratch);
                AdminConsole console = TestConsoles.start(
                        settings,
                        store,
                        stubBackend(),
                        apiTokens -> List.of(
                                new HealthProbes(() -> true, () -> true, () -> false),
                                new MetricsEndpoint(
                                        () -> "",
                                        ScrapeToken.open(scratch, store, token -> false, new SecureRandom()),
                                        apiTokens::recordFailure)))) {
            return new TreeSet<>(console.paths());
        }
    }

    /**
     * Returns the route's path, with placeholders such as <code>{id}</code> replaced by the given values.
     *
     * @param event the ID of an event, for routes that show a single audit event
     */
    static String path(String route, String namespace, int node, String event) {
        return route.replace("{name}", namespace)
                .replace("{id}", Integer.toString(node))
                .replace("{kind}", "node")
                .replace("{event}", event)
                .replace("{user}", "admin")
                .replaceAll("\\{\\w+}", "none");
    }

    private static ConsoleBackend stubBackend() {
        return (ConsoleBackend) Proxy.newProxyInstance(
                ConsoleRoutes.class.getClassLoader(),
                new Class<?>[] {ConsoleBackend.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("onChange")) {
                        return (Subscription) () -> {};
                    }
                    throw new UnsupportedOperationException(method.getName());
                });
    }
}
