package io.rollcall.server.admin.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.rollcall.server.base.error.TokenBuckets;
import java.time.Duration;

/**
 * Limits the rate of failed OIDC requests. Anyone can start a sign-in and then call the callback URL with an invented
 * authorization code. Each such call costs a request to the provider and a log line.
 *
 * <p>Each network (an IPv4 address or an IPv6 /64) is allowed 20 failures, and then one per second. In addition, all
 * networks from which nobody has signed in yet share a limit of 200 failures, and then two per second.
 *
 * <p>Unlike in {@link SignInLimiter}, the delay does not grow with the number of failures, because there is no password
 * to guess and all users behind a proxy share one address. Thread-safe.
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

    /**
     * Records that a request has succeeded. {@link #tryAcquire} counts every request as a failure in advance, and this
     * method takes back that one failure. The network's earlier failures still count.
     */
    synchronized void refund(String network) {
        bucket(network).addTokens(1);
        if (!isKnown(network)) {
            unknownNetworks.addTokens(1);
        }
    }

    /**
     * Records a completed sign-in. Like {@link #refund}, this stops counting the request as a failure. It also exempts
     * the network from the shared failure limit, which applies only to networks from which nobody has signed in yet.
     */
    synchronized void signedIn(String network) {
        refund(network);
        knownNetworks.put(network, true);
    }

    private boolean isKnown(String network) {
        return knownNetworks.getIfPresent(network) != null;
    }

    private Bucket bucket(String network) {
        return networks.get(network, _ -> TokenBuckets.of(20, 1, Duration.ofSeconds(1), ticker));
    }
}
