package io.rollcall.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/**
 * The JWT claims that the client checks before it sends its token (RFC 7519 §4.1, RFC 8705 §3.1). Claims that cannot be
 * parsed are ignored here, because the gateway validates the token and reports the problem.
 */
final class JwtClaims {
    /** The end of the year 9999, in seconds since the Unix epoch. */
    private static final long MAX_EPOCH_SECONDS = 253_402_300_799L;

    private final JsonObject claims;

    private JwtClaims(JsonObject claims) {
        this.claims = claims;
    }

    static JwtClaims of(String token) {
        String[] parts = token.split("\\.", -1);
        if (parts.length == 3) {
            try {
                String payload = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
                JsonElement claims = JsonParser.parseString(payload);
                if (claims.isJsonObject()) {
                    return new JwtClaims(claims.getAsJsonObject());
                }
            } catch (IllegalArgumentException | JsonParseException e) {
                return new JwtClaims(new JsonObject());
            }
        }
        return new JwtClaims(new JsonObject());
    }

    /**
     * Returns the token's validity period, or empty if the token has no readable {@code exp} claim.
     *
     * @param readAt the time at which the token file was read. The validity period starts at this time if the token has
     *     no {@code iat} claim.
     */
    Optional<Validity> validity(Path file, Instant readAt) {
        return date("exp").map(end -> new Validity(file, date("iat").orElse(readAt), end));
    }

    /**
     * Returns the thumbprint of the client certificate that the token is bound to, or empty if the token is not bound.
     */
    Optional<String> boundTo() {
        return claims.get("cnf") instanceof JsonObject confirmation
                ? primitive(confirmation, "x5t#S256").map(JsonElement::getAsString)
                : Optional.empty();
    }

    private Optional<Instant> date(String claim) {
        try {
            return primitive(claims, claim)
                    .map(JsonElement::getAsDouble)
                    .filter(seconds -> seconds >= 0 && seconds <= MAX_EPOCH_SECONDS)
                    .map(seconds -> Instant.ofEpochSecond(seconds.longValue()));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static Optional<JsonElement> primitive(JsonObject object, String name) {
        return Optional.ofNullable(object.get(name)).filter(JsonElement::isJsonPrimitive);
    }
}
