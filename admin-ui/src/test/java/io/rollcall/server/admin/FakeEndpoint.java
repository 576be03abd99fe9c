package io.rollcall.server.admin;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.access.https.MonitoringEndpoint;
import io.rollcall.server.access.https.limits.Requester;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A monitoring endpoint that responds to every GET request with status 200, and charges it to the given caller. */
record FakeEndpoint(String path, Requester caller) implements MonitoringEndpoint {
    @Override
    public Set<String> paths() {
        return Set.of(path);
    }

    @Override
    public Optional<Requester> caller(@Nullable String authorization) {
        return Optional.of(caller);
    }

    @Override
    public void register(RoutesConfig routes) {
        routes.get(path, ctx -> ctx.result("ok"));
    }
}
