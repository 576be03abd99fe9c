package io.rollcall.server.api.metrics;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.http.HttpStatus;
import io.rollcall.server.access.https.BearerHeader;
import io.rollcall.server.access.https.MonitoringEndpoint;
import io.rollcall.server.access.https.limits.Requester;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /metrics} on the console port, in the Prometheus text format. A request must send either the
 * {@link ScrapeToken} or an API token. The port reserves capacity for requests with the scrape token. Requests with an
 * API token count against the rate limits of the token's user. Session cookies are not accepted, so even signed-in
 * administrators need a token.
 *
 * @param metrics returns all metrics
 * @param apiTokens returns the metrics that an API token may read, or empty if the token is invalid
 * @param onInvalidToken counts and audits a request with an invalid token, and returns the response's status
 */
public record MetricsEndpoint(
        Supplier<String> metrics,
        ScrapeToken token,
        Function<String, Optional<Supplier<String>>> apiTokens,
        Function<Context, HttpStatus> onInvalidToken)
        implements MonitoringEndpoint {
    private static final String PERMITTED = "rollcall.metrics";
    private static final String PATH = "/metrics";
    private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";

    @Override
    public Set<String> paths() {
        return Set.of(PATH);
    }

    @Override
    public Optional<Requester> caller(@Nullable String authorization) {
        return token.accepts(authorization) ? Optional.of(Requester.METRICS) : Optional.empty();
    }

    @Override
    public void register(RoutesConfig routes) {
        // Check the token in a before-handler so that the check covers every HTTP method. Javalin answers HEAD requests
        // itself, without calling the GET handler.
        routes.before(PATH, this::requireToken);
        routes.get(PATH, ctx -> {
            Supplier<String> permitted = Objects.requireNonNull(ctx.attribute(PERMITTED));
            ctx.contentType(TEXT_FORMAT).result(permitted.get());
        });
    }

    private void requireToken(Context ctx) {
        String authorization = ctx.header(Header.AUTHORIZATION);
        Optional<Supplier<String>> permitted = token.accepts(authorization)
                ? Optional.of(metrics)
                : BearerHeader.token(authorization).flatMap(apiTokens);
        if (permitted.isPresent()) {
            ctx.attribute(PERMITTED, permitted.get());
        } else {
            ctx.status(authorization == null ? HttpStatus.UNAUTHORIZED : onInvalidToken.apply(ctx))
                    .header(Header.WWW_AUTHENTICATE, "Bearer")
                    .contentType("text/plain; charset=utf-8")
                    .result("missing or invalid token; send 'Authorization: Bearer TOKEN', where TOKEN is the contents"
                            + " of the metrics-token file or an API token\n")
                    .skipRemainingHandlers();
        }
    }
}
