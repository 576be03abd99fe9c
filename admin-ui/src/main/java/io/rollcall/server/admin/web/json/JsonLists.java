package io.rollcall.server.admin.web.json;

import io.javalin.http.ContentType;
import io.javalin.http.Context;
import io.javalin.json.JsonMapper;
import io.rollcall.server.access.https.StreamedBody;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Streams a JSON list that may be long. The list is either the whole response, or the last field of an enclosing
 * object.
 */
public final class JsonLists {
    private static final String END = "]}";

    private JsonLists() {}

    /**
     * @param envelope the object to send, with an empty list as its last field
     * @param items the immutable contents of that list
     * @param toJson converts an item to the value that is serialized
     * @param dataBytes the approximate size of the items in memory. While a long list is being downloaded, this size
     *     counts against the caller's memory limit for downloads.
     */
    public static <T> void respond(
            Context ctx, Object envelope, List<T> items, Function<T, Object> toJson, long dataBytes) {
        String empty = serialize(ctx.jsonMapper(), envelope);
        if (!empty.endsWith("[" + END)) {
            throw new IllegalArgumentException("the last field of " + envelope.getClass() + " is not an empty list");
        }
        stream(ctx, empty.substring(0, empty.length() - END.length()), items, toJson, END, dataBytes);
    }

    /** Sends the list without an enclosing object. */
    public static <T> void respond(Context ctx, List<T> items, Function<T, Object> toJson, long dataBytes) {
        stream(ctx, "[", items, toJson, "]", dataBytes);
    }

    private static <T> void stream(
            Context ctx, String start, List<T> items, Function<T, Object> toJson, String end, long dataBytes) {
        JsonMapper mapper = ctx.jsonMapper();
        Stream<String> elements = IntStream.range(0, items.size())
                .mapToObj(i -> (i == 0 ? "" : ",") + serialize(mapper, toJson.apply(items.get(i))));
        ctx.contentType(ContentType.APPLICATION_JSON);
        StreamedBody.respond(ctx, Stream.concat(Stream.concat(Stream.of(start), elements), Stream.of(end)), dataBytes);
    }

    private static String serialize(JsonMapper mapper, Object value) {
        return mapper.toJsonString(value, value.getClass());
    }
}
