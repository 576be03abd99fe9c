package io.rollcall.server.admin.web.live;

import com.google.common.collect.ImmutableMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Formats server-sent events (WHATWG HTML §9.2). Each event has a name and one line of JSON data. */
final class SseEvents {

    /** The keep-alive message. It is an event instead of the usual SSE comment, because scripts cannot see comments. */
    static final String PING = format("ping", Map.of());

    private SseEvents() {}

    /**
     * Formats an event whose data contains only a revision.
     *
     * @param revision the revision of the namespace to which the stream subscribes, or the sum of the revisions if it
     *     subscribes to several namespaces
     */
    static String event(String name, long revision) {
        return format(name, Map.of("revision", revision));
    }

    static String changed(List<String> namespaces, long revision) {
        return format("changed", ImmutableMap.of("namespaces", namespaces, "revision", revision));
    }

    private static String format(String name, Object data) {
        return "event: " + name + "\ndata: " + JsonMapper.shared().valueToTree(data) + "\n\n";
    }
}
