package io.rollcall.server.access.https;

import io.javalin.config.RoutesConfig;
import io.rollcall.server.access.https.limits.Requester;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set of HTTP routes for monitoring systems, which the gateway serves on the console's port.
 *
 * <p>Requests for these routes are subject to the port's limits, and the responses get its security headers. The
 * requests need no console session, so an endpoint that requires credentials must check them itself.
 */
public interface MonitoringEndpoint {
    /** Returns the exact paths that the endpoint serves. */
    Set<String> paths();

    /**
     * Identifies the sender of a request for one of the {@link #paths}, so that the port can apply the limits of that
     * {@link Requester}. Returns empty if the sender should be identified in the same way as for a console page. Must
     * not block.
     *
     * @param authorization the request's {@code Authorization} header, or null if there is none
     */
    Optional<Requester> caller(@Nullable String authorization);

    void register(RoutesConfig routes);
}
