package io.rollcall.cli.output;

import io.rollcall.admin.ApiJson;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads JSON, and writes it as printable ASCII. All other characters are escaped, so that the output is the same in
 * every locale, and a server's control characters cannot reach the terminal.
 */
public final class Json {
    private static final JsonMapper MAPPER = ApiJson.builder(JsonFactory.builder()
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .build())
            // The commands write only records that they have built from the node port's replies, so they select a view
            // other than AdminPort. A response of the administration API is written as it was received.
            .defaultSerializationView(Object.class)
            .build();

    private Json() {}

    /** @throws JacksonException if the content is not JSON */
    public static JsonNode parse(byte[] content) {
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
     * @throws JacksonException if a field has another type
     */
    public static <T> T bind(Object fields, Class<T> type) {
        return MAPPER.convertValue(fields, type);
    }

    public static String line(Object object) {
        // DEL is the only control character that Jackson does not escape.
        return MAPPER.writeValueAsString(object).replace("\177", "\\u007F");
    }
}
