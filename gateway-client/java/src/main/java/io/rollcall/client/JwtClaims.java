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
 * The claims of a JWT that its owner looks at before sending it (RFC 7519 §4.1, RFC 8705 §3.1). What cannot be read is left
 * to the gateway, which says what is wrong with it.
 */
final class JwtClaims {
    /** The end of the year 9999, in seconds since the epoch. */
    private static final long LATEST = 253_402_300_799L;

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

    /** @param read when the token began, if it does not say */
    Optional<Validity> validity(Path file, Instant read) {
        return date("exp").map(end -> new Validity(file, date("iat").orElse(read), end));
    }

    /** Returns the thumbprint of the certificate that the token is bound to. */
    Optional<String> boundTo() {
        return claims.get("cnf") instanceof JsonObject confirmation
                ? primitive(confirmation, "x5t#S256").map(JsonElement::getAsString)
                : Optional.empty();
    }

    private Optional<Instant> date(String claim) {
        try {
            return primitive(claims, claim)
                    .map(JsonElement::getAsDouble)
                    .filter(seconds -> seconds >= 0 && seconds <= LATEST)
                    .map(seconds -> Instant.ofEpochSecond(seconds.longValue()));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static Optional<JsonElement> primitive(JsonObject from, String name) {
        return Optional.ofNullable(from.get(name)).filter(JsonElement::isJsonPrimitive);
    }
}
