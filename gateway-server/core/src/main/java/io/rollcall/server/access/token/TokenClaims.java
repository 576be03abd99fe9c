package io.rollcall.server.access.token;

import com.nimbusds.jose.Payload;
import io.rollcall.server.access.cert.Lifetime;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Provides typed access to the claims of a token (RFC 7519 §4). This class replaces the claims parser of the Nimbus JWT
 * library, which in version 10.10 truncates fractional seconds and turns a very large {@code exp} into a date in the
 * past through overflow.
 *
 * <p>Every accessor throws a {@link RefusedException} with reason TOKEN_MALFORMED if the claim has the wrong type.
 */
public final class TokenClaims {
    /** The end of the year 9999, the latest time that RFC 3339 can represent. */
    private static final double MAX_EPOCH_SECONDS = 253_402_300_799d;

    private static final int MILLIS_PER_SECOND = 1000;

    private final Map<String, Object> claims;

    private TokenClaims(Map<String, Object> claims) {
        this.claims = claims;
    }

    static TokenClaims of(Payload payload) {
        Map<String, Object> claims = payload.toJSONObject();
        if (claims == null) {
            throw TokenVerifier.malformed("invalid claims (expected: a JSON object without duplicate claims)");
        }
        return new TokenClaims(claims);
    }

    /** Returns a string claim, or null if it is absent. */
    @Nullable
    String string(String name) {
        return claim(name, String.class, "a string");
    }

    public String requiredString(String name) {
        return require(string(name), name);
    }

    /** Returns a required claim that is either a string or an array of strings (RFC 7519 §4.1.3). */
    public List<String> requiredStrings(String name) {
        Object value = require(claims.get(name), name);
        if (value instanceof String single) {
            return List.of(single);
        }
        if (!(value instanceof List<?> list) || !list.stream().allMatch(String.class::isInstance)) {
            throw wrongType(name, value, "a string or an array of strings");
        }
        if (list.isEmpty()) {
            throw TokenVerifier.malformed("claim " + name + " is missing");
        }
        return list.stream().map(String.class::cast).toList();
    }

    /**
     * Returns a NumericDate (RFC 7519 §2), including fractions of a second.
     *
     * @return the time with millisecond precision, or null if the claim is absent
     */
    @Nullable
    Instant time(String name) {
        Number number = claim(name, Number.class, "a number of seconds since 1970");
        if (number == null) {
            return null;
        }
        double seconds = number.doubleValue();
        if (!(Math.abs(seconds) <= MAX_EPOCH_SECONDS)) {
            throw TokenVerifier.malformed("claim " + name + " is out of range: " + Quoted.of(number.toString())
                    + " (expected: seconds since 1970, up to the year 9999)");
        }
        return Instant.ofEpochMilli(Math.round(seconds * MILLIS_PER_SECOND));
    }

    public Instant requiredTime(String name) {
        return require(time(name), name);
    }

    /** Returns a JSON object claim, or null if it is absent. */
    public @Nullable Map<?, ?> object(String name) {
        return claim(name, Map.class, "an object");
    }

    /**
     * Checks that the token is valid now, allowing for clock skew.
     *
     * @param maxLifetime the maximum time between the token's issue and its expiry
     * @throws RefusedException TOKEN_EXPIRED if the token has expired, or TOKEN_MALFORMED if a required time claim is
     *     missing, the token is dated in the future, or its lifetime is negative or too long
     */
    public Lifetime checkTimes(Duration maxLifetime, boolean requireIat, Instant now) {
        Instant expiry = requiredTime("exp");
        Instant issued = requireIat ? requiredTime("iat") : time("iat");
        Instant latest = now.plus(TokenVerifier.MAX_SKEW);
        refuseFuture("iat", issued, latest);
        refuseFuture("nbf", time("nbf"), latest);
        // Without an iat claim, the token's lifetime is unknown. Assume the shortest possible lifetime, as if the token
        // had just been issued by a server whose clock is ahead by the maximum skew.
        Duration lifetime = Duration.between(issued == null ? latest : issued, expiry);
        if (issued != null && lifetime.isNegative()) {
            throw TokenVerifier.malformed("claim exp (" + expiry + ") is before claim iat (" + issued + ")");
        }
        if (lifetime.compareTo(maxLifetime) > 0) {
            throw TokenVerifier.malformed("lifetime is too long: " + lifetime.toSeconds() + "s "
                    + (issued == null ? "remaining" : "from iat to exp") + " (expected: at most "
                    + maxLifetime.toSeconds() + "s)");
        }
        if (!now.isBefore(expiry.plus(TokenVerifier.MAX_SKEW))) {
            throw Refusal.TOKEN_EXPIRED.because(
                    "token: expired at " + expiry + " (current time: " + now + "); get a new token");
        }
        return new Lifetime(issued == null ? now : issued, expiry);
    }

    private static void refuseFuture(String name, @Nullable Instant time, Instant latest) {
        if (time != null && time.isAfter(latest)) {
            throw TokenVerifier.malformed(name + " " + time + " is in the future (expected: no later than " + latest
                    + "); check the issuer's clock");
        }
    }

    private <T> @Nullable T claim(String name, Class<T> type, String expected) {
        Object value = claims.get(name);
        if (value != null && !type.isInstance(value)) {
            throw wrongType(name, value, expected);
        }
        return type.cast(value);
    }

    private static <T> T require(@Nullable T claim, String name) {
        if (claim == null) {
            throw TokenVerifier.malformed("claim " + name + " is missing");
        }
        return claim;
    }

    private static RefusedException wrongType(String name, Object value, String expected) {
        return TokenVerifier.malformed("claim " + name + " is " + type(value) + " (expected: " + expected + ")");
    }

    private static String type(Object value) {
        if (value instanceof String) {
            return "a string";
        }
        if (value instanceof Number) {
            return "a number";
        }
        if (value instanceof List) {
            return "an array";
        }
        return value instanceof Map ? "an object" : "a boolean";
    }
}
