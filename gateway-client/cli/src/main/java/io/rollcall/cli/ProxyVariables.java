package io.rollcall.cli;

import io.rollcall.net.HostPort;
import io.rollcall.net.ProxyRule;
import java.io.IOException;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects an HTTP proxy from environment variables such as {@code https_proxy}. Like the Python client, this class
 * follows the rules of gRPC's C core. Like curl, this class also reads {@code HTTPS_PROXY} and {@code NO_PROXY}, and
 * uses no proxy if {@code no_proxy} is {@code *}.
 */
final class ProxyVariables extends ProxySelector {
    private static final int HTTPS_PORT = 443;

    private final ProxyRule rule;

    private ProxyVariables(ProxyRule rule) {
        this.rule = rule;
    }

    /**
     * Makes the whole JVM use the proxy that the environment names, if any.
     *
     * @throws IllegalArgumentException if the proxy's URL is invalid
     */
    static void install(Map<String, String> environment) {
        ProxyRule.read(
                        environment,
                        List.of("grpc_proxy", "https_proxy", "HTTPS_PROXY", "http_proxy"),
                        List.of("no_grpc_proxy", "no_proxy", "NO_PROXY"))
                .ifPresent(rule -> {
                    setDefault(new ProxyVariables(rule));
                    rule.credentials().ifPresent(ProxyVariables::authenticate);
                });
    }

    private static void authenticate(PasswordAuthentication credentials) {
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected @Nullable PasswordAuthentication getPasswordAuthentication() {
                return getRequestorType() == RequestorType.PROXY ? credentials : null;
            }
        });
    }

    @Override
    public List<Proxy> select(URI uri) {
        if (!"https".equalsIgnoreCase(uri.getScheme())) {
            return List.of(Proxy.NO_PROXY);
        }
        return List.of(
                rule.route(HostPort.parse(uri.getRawAuthority(), HTTPS_PORT)).toProxy());
    }

    @Override
    public void connectFailed(URI uri, SocketAddress address, IOException failure) {
        // Do nothing. There is no other proxy to fall back to, and the command that tried to connect reports the
        // failure itself.
    }
}
