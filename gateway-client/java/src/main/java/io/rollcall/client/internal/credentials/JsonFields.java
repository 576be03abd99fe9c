package io.rollcall.client.internal.credentials;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.rollcall.net.HostPort;
import io.rollcall.protocol.JoinToken;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the fields of a JSON object: an enrollment reply, {@code enrollment.json} or a token's claims. The methods
 * throw {@link IllegalArgumentException} if the JSON text or a required field does not have the expected form.
 */
public final class JsonFields {
    /** The end of the year 9999, in seconds since the Unix epoch. */
    private static final long MAX_SECONDS = 253_402_300_799L;

    static final JsonFields EMPTY = new JsonFields(new JsonObject());

    private final JsonObject object;

    private JsonFields(JsonObject object) {
        this.object = object;
    }

    public static JsonFields parse(byte[] json) {
        try {
            if (JsonParser.parseString(new String(json, StandardCharsets.UTF_8)) instanceof JsonObject object) {
                return new JsonFields(object);
            }
        } catch (JsonParseException e) {
            throw new IllegalArgumentException("the content is not JSON", e);
        }
        throw new IllegalArgumentException("the content is not a JSON object");
    }

    public Set<String> names() {
        return object.keySet();
    }

    public Optional<String> optionalText(String name) {
        return object.get(name) instanceof JsonPrimitive value && value.isString()
                ? Optional.of(value.getAsString())
                : Optional.empty();
    }

    public String text(String name) {
        return optionalText(name).orElseThrow(() -> invalid(name));
    }

    Optional<Long> optionalSeconds(String name) {
        double seconds = object.get(name) instanceof JsonPrimitive value && value.isNumber() ? value.getAsDouble() : -1;
        return seconds >= 0 && seconds <= MAX_SECONDS ? Optional.of((long) seconds) : Optional.empty();
    }

    public long seconds(String name) {
        return optionalSeconds(name).orElseThrow(() -> invalid(name));
    }

    JsonFields objectOrEmpty(String name) {
        return object.get(name) instanceof JsonObject nested ? new JsonFields(nested) : EMPTY;
    }

    /** Returns a list of at least one {@code host:port} address. */
    public List<String> addresses(String name) {
        if (!(object.get(name) instanceof JsonArray array)
                || array.isEmpty()
                || !array.asList().stream().allMatch(JsonPrimitive.class::isInstance)) {
            throw invalid(name);
        }
        List<String> addresses =
                array.asList().stream().map(address -> address.getAsString()).toList();
        addresses.forEach(address -> HostPort.parse(address, JoinToken.DEFAULT_PORT));
        return addresses;
    }

    private static IllegalArgumentException invalid(String name) {
        return new IllegalArgumentException("the field '" + name + "' is missing or invalid");
    }
}
