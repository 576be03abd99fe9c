package io.rollcall.server.access.https;

import io.rollcall.server.access.https.limits.Requester;
import org.eclipse.jetty.server.Request;

/**
 * Identifies the user and the tenant that have sent a request. The HTTPS server needs them to enforce its per-user and
 * per-tenant limits on requests, threads and memory. This is not authorization: the result grants no access.
 */
@FunctionalInterface
public interface CallerIdentifier {
    /**
     * Returns the caller, or {@link Requester#ANONYMOUS} if the request has no valid credentials. Called as soon as the
     * headers have arrived. Must not block.
     */
    Requester identify(Request request);

    /**
     * Returns the maximum size of this request's body in bytes. The default implementation returns {@code usual}, the
     * limit that the server applies to ordinary requests.
     */
    default int maxBodyBytes(Request request, Requester caller, int usual) {
        return usual;
    }
}
