package io.rollcall.server.identity;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import java.time.Instant;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Remembers verified tokens, so that {@link TokenVerifier} checks each only once: heartbeats send the same token every
 * time. The certificate's namespace, never a claim, selects the verifier.
 *
 * <pre>
 * header ──► equal to the connection's last? ──► in the shared cache? ──► TokenVerifier: signature and claims
 *                 40 ns                             1 µs                    up to 0.2 ms
 * </pre>
 *
 * A verified token is valid until {@code exp} plus the allowed skew, and only under the trust policy it was verified
 * under. Any thread; never blocks.
 */
public final class TokenCache {
    static final int MAX_TOKEN_LENGTH = 4096;
    private static final long CACHE_CHARS = 32L << 20;
    private static final String SCHEME = "Bearer ";

    private record CacheKey(String thumbprint, String header) {}

    private final LongAdder verifications = new LongAdder();
    private final Cache<CacheKey, VerifiedToken> cache = Caffeine.newBuilder()
            .maximumWeight(CACHE_CHARS)
            .weigher((CacheKey key, VerifiedToken token) -> key.header.length())
            .executor(Runnable::run)
            .build();

    /** How many tokens had their signature and claims checked since the start, without those found in the caches. */
    public long verifications() {
        return verifications.sum();
    }

    /**
     * Returns if the header's token is valid for the connection now.
     *
     * @param header the {@code authorization} header, null if there was none
     * @param last the last verified token of this connection; the same is returned while it is valid
     * @throws RefusedException otherwise; CREDENTIAL_WITHDRAWN if it was valid until its keys or rules changed
     */
    VerifiedToken verify(
            Connection connection,
            TrustPolicy policy,
            @Nullable String header,
            @Nullable VerifiedToken last,
            long now) {
        if (header == null) {
            throw Refusal.TOKEN_MISSING.because("expected the header 'authorization: Bearer <JWT>'");
        }
        if (last != null && last.covers(header, policy.generation(), now)) {
            return last;
        }
        try {
            return lookUp(connection, policy, header, now);
        } catch (RefusedException e) {
            boolean wasGood = last != null && last.header().equals(header);
            if (wasGood && e.refusal() != Refusal.TOKEN_EXPIRED && e.refusal() != Refusal.KEYS_UNAVAILABLE) {
                throw Refusal.CREDENTIAL_WITHDRAWN.because("token: it was withdrawn; get a new one and connect again");
            }
            throw e;
        }
    }

    private VerifiedToken lookUp(Connection connection, TrustPolicy policy, String header, long now) {
        if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            throw TokenVerifier.malformed("expected 'Bearer <JWT>'");
        }
        if (header.length() > SCHEME.length() + MAX_TOKEN_LENGTH) {
            throw TokenVerifier.malformed("longer than " + MAX_TOKEN_LENGTH + " characters");
        }
        String token = header.substring(SCHEME.length());
        // The library would ignore them, and a token would have many encodings.
        if (token.trim().length() < token.length()) {
            throw TokenVerifier.malformed("blanks or control characters around it");
        }
        CacheKey key = new CacheKey(connection.thumbprint(), header);
        VerifiedToken cached = cache.getIfPresent(key);
        if (cached != null && cached.covers(header, policy.generation(), now)) {
            return cached;
        }
        verifications.increment();
        TokenVerifier.Good good = policy.tokens().verify(token, connection, Instant.ofEpochMilli(now));
        VerifiedToken verified = new VerifiedToken(header, good.id(), policy.generation(), good.untilMillis());
        cache.put(key, verified);
        return verified;
    }
}
