package io.rollcall.adminui.signin;

import io.rollcall.adminui.accounts.ApiTokens;
import io.rollcall.https.BearerHeader;
import io.rollcall.https.CallerIdentifier;
import io.rollcall.https.limits.Caller;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Determines whose limits apply to a console request, before the request is given a thread. {@link AuthFilter} decides
 * later whether the credentials permit the request.
 *
 * @param probePaths the paths of the health probes
 * @param metricsPath the path that accepts {@code scrapeToken}
 */
public record ConsoleCallers(
        Sessions sessions, ApiTokens tokens, ScrapeToken scrapeToken, Set<String> probePaths, String metricsPath)
        implements CallerIdentifier {

    @Override
    public Caller identify(Request request) {
        String path = String.valueOf(request.getHttpURI().getPath());
        String authorization = request.getHeaders().get(HttpHeader.AUTHORIZATION);
        if (probePaths.contains(path)) {
            return Caller.PROBE;
        }
        if (path.equals(metricsPath) && scrapeToken.accepts(authorization)) {
            return Caller.METRICS;
        }
        return BearerHeader.token(authorization)
                .flatMap(tokens::find)
                .map(token -> token.access().caller(ApiTokenAuthenticator.userName(token)))
                .or(() -> session(request).map(Session::caller))
                .orElse(Caller.ANONYMOUS);
    }

    private Optional<Session> session(Request request) {
        return Request.getCookies(request).stream()
                .filter(cookie -> cookie.getName().equals(SessionCookie.NAME))
                .findFirst()
                .flatMap(cookie -> sessions.peek(cookie.getValue()));
    }
}
