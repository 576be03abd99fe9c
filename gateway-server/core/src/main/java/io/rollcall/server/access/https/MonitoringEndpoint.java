package io.rollcall.server.access.https;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.access.https.limits.Requester;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Routes for monitoring systems that share a port with the console. Requests for them are subject to the port's limits
 * and get its security headers, but need no console session. An endpoint checks its own credentials, if it has any.
 */
public interface MonitoringEndpoint {
    /** Returns the exact paths that the endpoint serves. */
    Set<String> paths();

    /**
     * Determines which {@link Requester} a request for one of the {@link #paths} counts against in the port's limits.
     * Returns empty if the request should count like a request for a console page. Must not block.
     *
     * @param authorization the request's {@code Authorization} header, or null if there is none
     */
    Optional<Requester> caller(@Nullable String authorization);

    void register(RoutesConfig routes);
}
