package io.rollcall.https;

import io.rollcall.https.limits.Caller;
import org.eclipse.jetty.server.Request;

/** Determines whose limits apply to a request. The result grants no access. */
@FunctionalInterface
public interface CallerIdentifier {
    /**
     * Returns the caller, or {@link Caller#ANONYMOUS} if the request has no valid credentials. Called as soon as the
     * headers have arrived. Must not block.
     */
    Caller identify(Request request);
}
