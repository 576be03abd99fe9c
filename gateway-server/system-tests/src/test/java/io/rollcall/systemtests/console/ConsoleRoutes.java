package io.rollcall.systemtests.console;

import io.rollcall.adminui.AdminConsole;
import io.rollcall.adminui.AdminConsole.Settings;
import io.rollcall.adminui.ConsoleAudit;
import io.rollcall.adminui.ConsoleBackend;
import io.rollcall.adminui.ConsoleBackend.Subscription;
import io.rollcall.adminui.ThreadWatch;
import io.rollcall.server.store.SqliteConsoleStore;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The paths that the console serves, from the console itself: a test of all of them cannot forget a new one. */
final class ConsoleRoutes {
    /** What belongs to the person who asks, or to nobody. */
    static final Set<String> NOBODYS = Set.of(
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
     * Starts a console that shows nothing, for its list.
     *
     * @param scratch a directory of its own
     */
    static SortedSet<String> all(RunningGateway gateway, Path scratch) throws IOException {
        Files.createDirectories(scratch);
        Path identity = gateway.certs().dir().resolve("gateway");
        Settings settings =
                new Settings("localhost", 0, identity.resolve("cert.pem"), identity.resolve("key.pem"), scratch);
        try (SqliteConsoleStore store = SqliteConsoleStore.open(scratch);
                AdminConsole console =
                        AdminConsole.start(settings, store, nothing(), ConsoleAudit.NONE, ThreadWatch.NONE)) {
            return new TreeSet<>(console.paths());
        }
    }

    /** @param line of an event */
    static String path(String route, String namespace, int node, String line) {
        return route.replace("{name}", namespace)
                .replace("{id}", Integer.toString(node))
                .replace("{line}", line)
                .replace("{user}", "admin")
                .replaceAll("\\{\\w+}", "none");
    }

    private static ConsoleBackend nothing() {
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
