package io.rollcall.cli.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rollcall.admin.ApiJson;
import java.io.IOException;

/**
 * Reads JSON, and writes it as printable ASCII. All other characters are escaped, so that the output is the same in
 * every locale, and a server's control characters cannot reach the terminal.
 */
public final class Json {
    private static final JsonMapper MAPPER = ApiJson.mapper(
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build());

    static {
        // The commands write only records that they have built from the node port's replies, so they select a view
        // other than AdminPort. A response of the administration API is written as it was received.
        MAPPER.setConfig(MAPPER.getSerializationConfig().withView(Object.class));
    }

    private Json() {}

    public static JsonNode parse(byte[] content) throws IOException {
        return MAPPER.readTree(content);
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** Returns a new tree with the fields of a record, a map or another tree. */
    public static ObjectNode object(Object fields) {
        return MAPPER.valueToTree(fields);
    }

    /**
     * Converts a tree or a map to a record, and ignores the fields that the record lacks.
     *
     * @throws IllegalArgumentException if a field has another type
     */
    public static <T> T bind(Object fields, Class<T> type) {
        return MAPPER.convertValue(fields, type);
    }

    public static String line(Object object) {
        try {
            // DEL is the only control character that Jackson does not escape.
            return MAPPER.writeValueAsString(object).replace("\177", "\\u007F");
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write a " + object.getClass() + " as JSON", e);
        }
    }
}
