package io.rollcall.server.access;

import io.rollcall.server.access.auth.Authenticator;
import io.rollcall.server.access.auth.ConnectionSweeper;
import io.rollcall.server.access.auth.Connections;
import io.rollcall.server.access.auth.IdentityListener;
import io.rollcall.server.access.auth.LastRefusals;
import io.rollcall.server.access.expiry.Lockout;
import io.rollcall.server.access.expiry.NodeCredentialMonitor;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.registry.Freshness;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The components that authenticate callers.
 *
 * @param policies the rules by which each namespace accepts certificates and tokens
 * @param trustManager validates client certificates during TLS handshakes
 * @param authenticator verifies the credentials of connections and calls
 */
public record AccessPart(
        TrustPolicies policies,

        ClientTrustManager trustManager,
        TokenCache tokens,
        Connections connections,
        Authenticator authenticator,
        NodeCredentialMonitor nodeCredentials) {
    /**
     * How often to check whether this gateway is behind, which means that it lacks a change that another gateway has.
     *
     * <p>The missing change may be a revocation, and a revoked caller's streams must be closed within 5 s (I2). A
     * gateway that is behind therefore closes the streams that it can no longer safely serve. It needs most of those 5
     * s to find out that it is behind, so this interval must be short.
     */
    private static final Duration BEHIND_CHECK_INTERVAL = Duration.ofMillis(200);

    /**
     * Creates the components, and starts the periodic check that closes connections whose credentials have expired or
     * been revoked.
     *
     * @param listener notified of new connections and accepted tokens
     * @param freshness reports whether this gateway may have missed a revocation
     */
    public static AccessPart start(
            BasePart base,
            TrustPolicies policies,
            NamespaceQuotas quotas,
            IdentityListener listener,
            LastRefusals lastRefusals,
            Consumer<Lockout> onLockout,
            Freshness freshness) {
        SharedExecutors threads = base.threads();
        Clock clock = base.clock();

        ClientTrustManager trust = new ClientTrustManager(policies, clock);
        TokenCache tokens = new TokenCache();
        Runnable trimCaches = () -> {
            Set<Long> active = policies.activeGenerations();
            trust.retainGenerations(active);
            tokens.retainGenerations(active);
        };
        base.threads().sweeps.repeat(trimCaches, Duration.ofSeconds(10));
        Connections connections = new Connections(policies, quotas, trust, tokens, listener, freshness, clock);

        ConnectionSweeper sweeper = new ConnectionSweeper(connections, threads.sweeps, base.ticker());
        policies.onChange(sweeper::sweepSoon);
        threads.sweeps.scheduleWithFixedDelay(sweeper::sweep, 1, 1, TimeUnit.SECONDS);
        freshness.poll(
                threads,
                () -> {
                    if (freshness.isBehind()) {
                        sweeper.sweepSoon();
                    }
                },
                BEHIND_CHECK_INTERVAL);
        NodeCredentialMonitor nodeCredentials =
                new NodeCredentialMonitor(connections, lastRefusals, base.alarms(), onLockout, clock, base.ticker());

        threads.repeat(nodeCredentials::report, Duration.ofSeconds(1));
        return new AccessPart(
                policies,
                trust,
                tokens,
                connections,
                new Authenticator(trust, connections, tokens, listener),
                nodeCredentials);
    }
}
