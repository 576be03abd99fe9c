package io.rollcall.server.admin.live;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;

/** Formats server-sent events (WHATWG HTML §9.2). Each event has a name and one line of JSON data. */
final class SseEvents {

    private static final ObjectMapper JSON = new ObjectMapper();

    private SseEvents() {}

    /**
     * Formats an event whose data contains only a revision.
     *
     * @param revision the revision of the namespace to which the stream subscribes, or the sum of the revisions if it
     *     subscribes to several namespaces
     */
    static String event(String name, long revision) {
        return format(name, new RevisionData(revision));
    }

    static String changed(List<String> namespaces, long revision) {
        return format("changed", new ChangeData(namespaces, revision));
    }

    private static String format(String name, Object data) {
        return "event: " + name + "\ndata: " + JSON.valueToTree(data) + "\n\n";
    }

    private record RevisionData(long revision) {}

    private record ChangeData(List<String> namespaces, long revision) {}
}
