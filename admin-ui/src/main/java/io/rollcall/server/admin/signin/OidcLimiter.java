package io.rollcall.server.admin.signin;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.rollcall.server.base.error.TokenBuckets;
import java.time.Duration;

/**
 * Limits the rate of failed OIDC requests. Anyone can start a sign-in and return with an invented authorization code,
 * and each such callback costs a request to the provider and a log line.
 *
 * <pre>
 *   each network (IPv4 address or IPv6 /64)       20 failures, and then one per second
 *   all networks without a sign-in, combined     200 failures, and then two per second
 * </pre>
 *
 * <p>Unlike {@link SignInLimiter}, this limiter never makes a network wait longer, because there is no password to
 * guess and all users behind a proxy share one address. Thread-safe.
 */
final class OidcLimiter {

    private static final int MAX_NETWORKS = 10_000;

    private final Ticker ticker;
    private final Cache<String, Bucket> networks;
    private final Cache<String, Boolean> knownNetworks;
    private final Bucket unknownNetworks;

    OidcLimiter(Ticker ticker) {
        this.ticker = ticker;
        this.networks = Caffeine.newBuilder().maximumSize(MAX_NETWORKS).build();
        this.knownNetworks = Caffeine.newBuilder().maximumSize(MAX_NETWORKS).build();
        this.unknownNetworks = TokenBuckets.of(200, 2, Duration.ofSeconds(1), ticker);
    }

    /** Returns whether a request may proceed. The request counts as a failure until {@link #refund} is called. */
    synchronized boolean tryAcquire(String network) {
        Bucket own = bucket(network);
        if (!own.tryConsume(1)) {
            return false;
        }
        if (isKnown(network) || unknownNetworks.tryConsume(1)) {
            return true;
        }
        own.addTokens(1);
        return false;
    }

    /** Stops counting a request as a failure, because it has succeeded. The network's earlier failures still count. */
    synchronized void refund(String network) {
        bucket(network).addTokens(1);
        if (!isKnown(network)) {
            unknownNetworks.addTokens(1);
        }
    }

    /**
     * Same as {@link #refund}, for a completed sign-in. From then on, the network is exempt from the limit that all
     * networks without a sign-in share.
     */
    synchronized void signedIn(String network) {
        refund(network);
        knownNetworks.put(network, true);
    }

    private boolean isKnown(String network) {
        return knownNetworks.getIfPresent(network) != null;
    }

    private Bucket bucket(String network) {
        return networks.get(network, key -> TokenBuckets.of(20, 1, Duration.ofSeconds(1), ticker));
    }
}
