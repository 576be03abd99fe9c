package io.rollcall.systemtests.console;

import io.rollcall.server.admin.ConsoleEndpoints;
import io.rollcall.server.admin.GatewayFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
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
            "/api-tokens/personal",
            "/assets/{version}/{name}",
            "/livez",
            "/metrics",
            "/password",
            "/readyz",
            "/signin",
            "/signout");

    private ConsoleRoutes() {}

    /**
     * Returns all routes of the console. Starts a temporary gateway to list them.
     *
     * @param scratch the data directory for the temporary gateway
     */
    static SortedSet<String> all(Path scratch) throws IOException, GeneralSecurityException {
        Files.createDirectories(scratch);
        try (GatewayFixture fixture = new GatewayFixture(
                Files.createTempDirectory(scratch, "routes"), GatewayFixture.changesOnlyTimings(1))) {
            return new TreeSet<>(ConsoleEndpoints.paths(fixture.console));
        }
    }

    /**
     * Returns the route's path, with placeholders such as <code>{id}</code> replaced by the given values.
     *
     * @param event the ID of an event, for routes that show a single audit event
     */
    static String path(String route, String namespace, int node, String event) {
        return route.replace("-nodes", "-nodes?node={id}")
                .replace("{name}", namespace)
                .replace("{id}", Integer.toString(node))
                .replace("{event}", event)
                .replace("{user}", "admin")
                .replaceAll("\\{\\w+}", "none");
    }
}
