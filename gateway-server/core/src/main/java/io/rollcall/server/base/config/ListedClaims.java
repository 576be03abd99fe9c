package io.rollcall.server.base.config;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.text.InputText;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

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
            checkArgument(value.isValueNode() && !value.asString("").isBlank(), "%s needs a single value", name);
            claims.put(name, InputText.trim(value.asString("")));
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
            return parse(JsonMapper.shared().readTree(json));
        } catch (JacksonException e) {
            throw new IllegalArgumentException("the stored token-claims cannot be parsed", e);
        }
    }
}
