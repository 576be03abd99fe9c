package io.rollcall.server.access.https;

import io.rollcall.server.access.https.limits.Requester;
import org.eclipse.jetty.server.Request;

/** Determines whose limits apply to a request. The result grants no access. */
@FunctionalInterface
public interface CallerIdentifier {
    /**
     * Returns the caller, or {@link Requester#ANONYMOUS} if the request has no valid credentials. Called as soon as the
     * headers have arrived. Must not block.
     */
    Requester identify(Request request);

    /** Returns the maximum size of the request's body in bytes, which is the server's usual limit by default. */
    default int maxBodyBytes(Request request, Requester caller, int usual) {
        return usual;
    }
}
