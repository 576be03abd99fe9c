package io.rollcall.server.discovery;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.net.HostPort;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.watchdog.CheckIn;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntConsumer;

/**
 * Lists of targets as Prometheus reads them, each kept for a revision and a query:
 *
 * <pre>
 *   [{"targets":["10.0.0.7:9100"],"labels":{"__meta_rollcall_node_id":"7", …}}, …]
 * </pre>
 *
 * A group has exactly these two members: Prometheus refuses a whole list for one more. The latest lists are kept, up to
 * {@value #MOST_BYTES} bytes with their queries, and as long as the heap has room. Thread-safe.
 */
final class TargetLists {
    private static final long MOST_BYTES = 64 << 20;
    private static final int BYTES_OF_ENTRY = 1 << 10;
    private static final Duration KEPT = Duration.ofMinutes(10);
    private static final JsonFactory JSON = new JsonFactory();

    private final Cache<Key, Built> kept;

    private record Key(NamespaceName namespace, TargetQuery query) {}

    private record Built(long revision, ByteBuffer json) {
        Built orNewer(Built other) {
            return other.revision > revision ? other : this;
        }
    }

    TargetLists() {
        this(MOST_BYTES);
    }

    /** @param mostBytes that are kept */
    TargetLists(long mostBytes) {
        kept = Caffeine.newBuilder()
                .maximumWeight(mostBytes)
                // The query counts, too: soft references release lists only.
                .weigher((Key key, Built built) ->
                        BYTES_OF_ENTRY + key.query().heldBytes() + built.json().capacity())
                .expireAfterAccess(KEPT)
                .softValues()
                .executor(Runnable::run)
                .build();
    }

    /**
     * Returns the list of this state, or of a later one.
     *
     * @param lookedAt told how many nodes were examined, if any
     */
    ByteBuffer of(NamespaceName namespace, NamespaceState state, TargetQuery query, IntConsumer lookedAt) {
        Key key = new Key(namespace, query);
        Built known = kept.getIfPresent(key);
        if (known == null || known.revision < state.revision()) {
            lookedAt.accept(state.nodes().size());
            // Built outside of the cache, whose locks are shared with other namespaces' lists.
            Built built = new Built(state.revision(), ByteBuffer.wrap(json(namespace, state, query)));
            known = kept.asMap().merge(key, built, Built::orNewer);
        }
        return known.json.duplicate();
    }

    private static byte[] json(NamespaceName namespace, NamespaceState state, TargetQuery query) {
        Node leader = state.leaderNode().orElse(null);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartArray();
            for (Node node : state.nodes().values()) {
                CheckIn.comeRound(); // a million nodes may take long
                OptionalInt port = query.portOf(node);
                if (port.isPresent()) {
                    write(
                            json,
                            HostPort.text(node.details().host(), port.getAsInt()),
                            TargetLabels.of(namespace, node, node.equals(leader)));
                }
            }
            json.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException("an array has room for all", e);
        }
        return bytes.toByteArray();
    }

    private static void write(JsonGenerator json, String target, Map<String, String> labels) throws IOException {
        json.writeStartObject();
        json.writeArrayFieldStart("targets");
        json.writeString(target);
        json.writeEndArray();
        json.writeObjectFieldStart("labels");
        for (Map.Entry<String, String> label : labels.entrySet()) {
            json.writeStringField(label.getKey(), label.getValue());
        }
        json.writeEndObject();
        json.writeEndObject();
    }
}
