package io.rollcall.server.admin;

import java.util.Set;
import java.util.stream.Collectors;

/** Lists what a console serves. */
public final class ConsoleEndpoints {
    private ConsoleEndpoints() {}

    /** Returns the path patterns of all routes and filters. */
    public static Set<String> paths(AdminConsole console) {
        return console.endpoints().map(endpoint -> endpoint.path).collect(Collectors.toSet());
    }

    /** Returns the method and the path pattern of each route, such as {@code GET /events}. */
    public static Set<String> routes(AdminConsole console) {
        return console.endpoints()
                .filter(endpoint -> endpoint.method.isHttpMethod())
                .map(endpoint -> endpoint.method + " " + endpoint.path)
                .collect(Collectors.toSet());
    }
}
