package io.rollcall.server.access.https;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.net.ProxyRule;
import io.rollcall.net.Route;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the proxy for requests to OIDC providers and JWKS URLs. The environment variables {@code https_proxy} and
 * {@code no_proxy} determine the proxy. If {@code https_proxy} is not set, the JVM's proxy settings apply. Immutable.
 *
 * <p>This class deliberately does not copy the variables into the JVM's proxy settings. gRPC reads those settings too,
 * and would then use the proxy for connections within a gateway cluster.
 */
final class OutboundProxy {
    private static final Logger log = LoggerFactory.getLogger(OutboundProxy.class);
    private static final int HTTPS_PORT = 443;
    private static final Pattern API_SERVER_NAME =
            Pattern.compile("kubernetes(\\.default(\\.svc(\\.cluster\\.local)?)?)?\\.?");

    static final OutboundProxy OF_THIS_PROCESS = new OutboundProxy(System.getenv());

    private final Optional<ProxyRule> rule;
    private final Optional<String> apiServer;

    OutboundProxy(Map<String, String> environment) {
        this.rule = readRule(environment);
        this.apiServer = readApiServer(environment);
    }

    private static Optional<ProxyRule> readRule(Map<String, String> environment) {
        try {
            return ProxyRule.read(environment, List.of("https_proxy", "HTTPS_PROXY"), List.of("no_proxy", "NO_PROXY"));
        } catch (IllegalArgumentException e) {
            // Ignore an unsupported value instead of failing. The variable may be meant for other programs on this
            // machine, which support more kinds of proxies.
            log.warn("Ignoring https_proxy ({})", e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<String> readApiServer(Map<String, String> environment) {
        try {
            return Optional.ofNullable(environment.get("KUBERNETES_SERVICE_HOST"))
                    .map(Host::canonical);
        } catch (BadAddressException noRequestCanHaveThisHost) {
            return Optional.empty();
        }
    }

    /** Returns the proxy for a URL, or empty for a direct connection. */
    Optional<HostPort> select(URI address) {
        if (!"https".equalsIgnoreCase(address.getScheme())) {
            return Optional.empty();
        }
        HostPort server = HostPort.parse(address.getHost(), HTTPS_PORT);
        return isLocal(server.host())
                ? Optional.empty()
                : rule.map(it -> it.route(server))
                        .orElseGet(() -> Route.to(server))
                        .proxy();
    }

    /**
     * Returns whether the host is this machine, or the API server of the Kubernetes cluster in which the gateway runs.
     * These hosts must be reached directly. At a proxy, the same address would refer to the proxy's own machine or
     * Kubernetes cluster.
     */
    private boolean isLocal(String host) {
        return Host.isLoopback(host)
                || apiServer
                        .filter(api -> api.equalsIgnoreCase(host)
                                || API_SERVER_NAME
                                        .matcher(host.toLowerCase(Locale.ROOT))
                                        .matches())
                        .isPresent();
    }

    /** Returns the value of the {@code Proxy-Authorization} header (RFC 7617), if the proxy's URL has a user. */
    Optional<String> authorization() {
        return rule.flatMap(ProxyRule::credentials)
                .map(it -> (it.getUserName() + ":" + new String(it.getPassword())).getBytes(StandardCharsets.UTF_8))
                .map(bytes -> "Basic " + Base64.getEncoder().encodeToString(bytes));
    }
}
