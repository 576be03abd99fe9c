package io.rollcall.adminui;

import io.javalin.config.RoutesConfig;
import io.rollcall.https.MonitoringEndpoint;
import io.rollcall.https.limits.Caller;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A monitoring endpoint that responds to every GET request with status 200, and charges it to the given caller. */
record FakeEndpoint(String path, Caller caller) implements MonitoringEndpoint {
    @Override
    public Set<String> paths() {
        return Set.of(path);
    }

    @Override
    public Optional<Caller> caller(@Nullable String authorization) {
        return Optional.of(caller);
    }

    @Override
    public void register(RoutesConfig routes) {
        routes.get(path, ctx -> ctx.result("ok"));
    }
}
