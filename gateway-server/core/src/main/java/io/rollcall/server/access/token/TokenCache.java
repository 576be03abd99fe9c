package io.rollcall.server.access.token;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Caches verified tokens. A client sends the same token with every heartbeat, and the cache lets {@link TokenVerifier}
 * check that token only once. The namespace in the client certificate determines which verifier is used; the token's
 * claims never do.
 *
 * <p>The {@code authorization} header is checked in these steps, stopping at the first cache hit:
 *
 * <ol>
 *   <li>Compare the header with the last header that was accepted on the same connection (40 ns).
 *   <li>Look up the header in the cache that all connections share (1 µs).
 *   <li>Verify the token's signature and claims with {@link TokenVerifier} (up to 0.2 ms).
 * </ol>
 *
 * A cache entry is valid until the token's {@code exp} time plus the allowed clock skew, or until the namespace's trust
 * policy changes. This class is thread-safe and never blocks.
 */
public final class TokenCache {
    static final int MAX_TOKEN_LENGTH = 4096;
    private static final long CACHE_CHARS = 32L << 20;
    private static final String SCHEME = "Bearer ";

    /** The part of a namespace's trust policy that applies to tokens. */
    public interface Policy {
        /** Returns the namespace's verifier. */
        TokenVerifier tokens();

        /**
         * Returns the policy's version number. When it changes, tokens that were verified earlier must be verified
         * again.
         */
        long generation();
    }

    private record CacheKey(String thumbprint, String header) {
        /** Omits the header, which is a secret. */
        @Override
        public String toString() {
            return thumbprint;
        }
    }

    private final LongAdder verifications = new LongAdder();

    /**
     * The time of the latest lookup, in milliseconds since the epoch. The cache uses it as the current time when it
     * expires entries.
     */
    private volatile long lastLookupMillis;

    // Entries expire together with their tokens. Without expiry, the cache would slowly fill up with tokens that nodes
    // no longer use, which would look like a memory leak.
    private final Cache<CacheKey, VerifiedToken> cache = Caffeine.newBuilder()
            .maximumWeight(CACHE_CHARS)
            .weigher((CacheKey key, VerifiedToken _) -> key.header.length())
            .expireAfter(Expiry.writing((CacheKey _, VerifiedToken token) ->
                    Duration.ofMillis(token.validUntilMillis() - lastLookupMillis)))
            .ticker(() -> TimeUnit.MILLISECONDS.toNanos(lastLookupMillis))
            .executor(Runnable::run)
            .build();

    /** Returns the number of full token verifications since startup. Cache hits are not counted. */
    public long verifications() {
        return verifications.sum();
    }

    /**
     * Removes the cached tokens whose trust policy has been replaced or deleted. Each cached token refers to its
     * signing key, and would otherwise keep that key in memory.
     *
     * @param active the generations (version numbers) of the trust policies that are still in use
     */
    public void retainGenerations(Set<Long> active) {
        cache.asMap().values().removeIf(token -> !active.contains(token.generation()));
    }

    /** Returns the number of tokens in the shared cache. */
    long size() {
        return cache.estimatedSize();
    }

    /**
     * Verifies that the token in the header is currently valid for the connection.
     *
     * @param header the {@code authorization} header, or null if there was none
     * @param last the token that was most recently verified on this connection. If this token matches the header and is
     *     still valid, it is returned without being verified again.
     * @throws RefusedException if the token is invalid. The reason is CREDENTIAL_REVOKED if the token was accepted on
     *     this connection earlier but a change to the keys or the trust policy has invalidated it.
     */
    public VerifiedToken verify(
            TokenPresenter presenter, Policy policy, @Nullable String header, @Nullable VerifiedToken last, long now) {
        if (header == null) {
            throw Refusal.TOKEN_MISSING.because("the call has no token; send the header 'authorization: Bearer <JWT>'");
        }
        if (last != null && last.isValidFor(header, policy.generation(), now)) {
            return last;
        }
        TokenKey knownSigner = last != null && last.header().equals(header) ? last.signer() : null;
        try {
            return lookUp(presenter, policy, header, knownSigner, now);
        } catch (RefusedException e) {
            boolean wasValid = knownSigner != null;
            if (wasValid && e.refusal() != Refusal.TOKEN_EXPIRED && e.refusal() != Refusal.KEYS_UNAVAILABLE) {
                throw Refusal.CREDENTIAL_REVOKED
                        .because("the token has been revoked; get a new token and reconnect")
                        .diagnosedAs(e.refusal(), e.getMessage());
            }
            throw e;
        }
    }

    private VerifiedToken lookUp(
            TokenPresenter presenter, Policy policy, String header, @Nullable TokenKey knownSigner, long now) {
        if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            throw TokenVerifier.malformed("expected 'Bearer <JWT>'");
        }
        if (header.length() > SCHEME.length() + MAX_TOKEN_LENGTH) {
            throw TokenVerifier.malformed("longer than " + MAX_TOKEN_LENGTH + " characters");
        }
        String token = header.substring(SCHEME.length());
        // Refuse surrounding whitespace. The Nimbus JWT parser would ignore the whitespace, so a client could send one
        // token as many different header values, each of which would get its own cache entry.
        if (token.trim().length() < token.length()) {
            throw TokenVerifier.malformed("has leading or trailing whitespace or control characters");
        }
        lastLookupMillis = now;
        CacheKey key = new CacheKey(presenter.thumbprint(), header);
        VerifiedToken cached = cache.getIfPresent(key);
        if (cached != null && cached.isValidFor(header, policy.generation(), now)) {
            return cached;
        }
        verifications.increment();
        TokenVerifier.Result result = policy.tokens().verify(token, presenter, knownSigner, Instant.ofEpochMilli(now));
        VerifiedToken verified = new VerifiedToken(
                header,
                result.id(),
                result.signer(),
                result.lifetime(),
                policy.generation(),
                result.validUntilMillis());
        cache.put(key, verified);
        return verified;
    }
}
