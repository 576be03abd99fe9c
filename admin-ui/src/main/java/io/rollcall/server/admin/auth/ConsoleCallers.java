package io.rollcall.server.admin.auth;

import io.rollcall.server.access.https.BearerHeader;
import io.rollcall.server.access.https.CallerIdentifier;
import io.rollcall.server.access.https.MonitoringEndpoint;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.admin.account.ApiTokens;
import io.rollcall.server.base.identity.Tenants;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the user and the tenants that a console request counts against, so that their resource limits can be
 * applied before the request gets a thread. This class does not authorize the request. {@link AuthFilter} decides later
 * whether the credentials permit it.
 */
public record ConsoleCallers(Sessions sessions, ApiTokens tokens, List<MonitoringEndpoint> monitoring, Tenants tenants)
        implements CallerIdentifier {
    /**
     * The maximum size of a request that defines a namespace with an external CA. It fits the largest trust bundle, CRL and
     * key set, encoded in base64.
     */
    private static final int MAX_DEFINITION_BYTES = 9 << 20;

    /** The requests that may define such a namespace: {@code rollcall namespace apply}, and the console's two forms. */
    private static final Pattern DEFINITIONS =
            Pattern.compile("PUT /api/v1/namespaces/.*|POST /create-namespace/external|POST /namespaces/[^/]+/trust");

    @Override
    public int maxBodyBytes(Request request, Requester caller, int usual) {
        boolean mayApply = caller.equals(Requester.administrator(caller.user()))
                && DEFINITIONS
                        .matcher(
                                request.getMethod() + " " + request.getHttpURI().getPath())
                        .matches();
        return mayApply ? MAX_DEFINITION_BYTES : usual;
    }

    @Override
    public Requester identify(Request request) {
        String path = String.valueOf(request.getHttpURI().getPath());
        String authorization = request.getHeaders().get(HttpHeader.AUTHORIZATION);
        return monitoring.stream()
                .filter(endpoint -> endpoint.paths().contains(path))
                .findFirst()
                .flatMap(endpoint -> endpoint.caller(authorization))
                .or(() -> apiToken(authorization))
                .or(() -> session(request).map(session -> session.caller(tenants)))
                .orElse(Requester.ANONYMOUS);
    }

    private Optional<Requester> apiToken(@Nullable String authorization) {
        return BearerHeader.token(authorization)
                .flatMap(tokens::find)
                .map(token -> token.access().caller(token.userName(), tenants));
    }

    private Optional<BrowserSession> session(Request request) {
        return Request.getCookies(request).stream()
                .filter(cookie -> cookie.getName().equals(SessionCookie.NAME))
                .findFirst()
                .flatMap(cookie -> sessions.peek(cookie.getValue()));
    }
}
