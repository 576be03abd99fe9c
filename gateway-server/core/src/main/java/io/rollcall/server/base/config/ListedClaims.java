package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rollcall.text.InputText;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Converts the value of {@code token-claims}. No error message contains the value of a claim. */
final class ListedClaims {
    /** Every client of an issuer may be able to obtain a token with these claims, so they identify none of them. */
    private static final Set<String> UNSPECIFIC = Set.of("iss", "aud");

    private ListedClaims() {}

    /** @throws IllegalArgumentException if the value is invalid */
    static Map<String, String> parse(JsonNode map) {
        checkArgument(map.isObject(), "expected a map of claims, such as {azp: my-client}");
        Map<String, String> claims = new TreeMap<>();
        map.forEachEntry((name, value) -> {
            checkArgument(!name.isBlank(), "a claim needs a name");
            // YAML reads {azp:name} as a key without a value, so that key must not be quoted.
            checkArgument(
                    !value.isNull(), "a claim has no value; write {azp: my-client}, with a space after the colon");
            checkArgument(value.isValueNode() && !value.asText("").isBlank(), "%s needs a single value", name);
            claims.put(name, InputText.trim(value.asText()));
        });
        checkArgument(!UNSPECIFIC.containsAll(claims.keySet()), "needs a claim besides iss and aud, such as azp");
        return claims;
    }

    /** Returns the claims as a JSON object, which is part of the stored format. */
    static String toStored(Map<String, String> claims) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        claims.forEach(json::put);
        return json.toString();
    }

    static Map<String, String> fromStored(String json) {
        try {
            return parse(new ObjectMapper().readTree(json));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the stored token-claims cannot be parsed", e);
        }
    }
}
