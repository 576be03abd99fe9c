package io.rollcall.server.api.httpsd;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.net.HostPort;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.watchdog.ThreadHeartbeat;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntConsumer;

/**
 * Builds target lists in the Prometheus http_sd format and caches the newest list for each namespace and query:
 *
 * <pre>
 *   [{"targets":["10.0.0.7:9100"],"labels":{"__meta_rollcall_node_id":"7", …}}, …]
 * </pre>
 *
 * Each array element must have exactly the fields {@code targets} and {@code labels}, because any other field makes
 * Prometheus reject the whole list. The cached lists and their queries together use at most {@value #MAX_CACHE_BYTES}
 * bytes, and the cache releases lists under memory pressure. This class is thread-safe.
 */
final class TargetLists {
    private static final long MAX_CACHE_BYTES = 64 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 1 << 10;
    private static final Duration IDLE_EXPIRY = Duration.ofMinutes(10);
    private static final JsonFactory JSON = new JsonFactory();

    private final Cache<Key, CachedList> cache;

    private record Key(NamespaceName namespace, TargetQuery query) {}

    private record CachedList(long revision, ByteBuffer json) {
        CachedList orNewer(CachedList other) {
            return other.revision > revision ? other : this;
        }
    }

    TargetLists() {
        this(MAX_CACHE_BYTES);
    }

    /** @param maxBytes the capacity of the cache in bytes */
    TargetLists(long maxBytes) {
        cache = Caffeine.newBuilder()
                .maximumWeight(maxBytes)
                // Count both the list and its query (the cache key) toward the cache size. The garbage collector can
                // free the lists, which are softly referenced, but it cannot free the queries. Only the size limit
                // bounds the memory that the queries use.
                .weigher((Key key, CachedList built) -> ENTRY_OVERHEAD_BYTES
                        + key.query().retainedBytes()
                        + built.json().capacity())
                .expireAfterAccess(IDLE_EXPIRY)
                .softValues()
                .executor(Runnable::run)
                .build();
    }

    /**
     * Returns the JSON target list for the given namespace state. If the cache already has a list for a later revision,
     * returns that list instead.
     *
     * @param onNodesScanned receives the number of nodes scanned; not called on a cache hit
     */
    ByteBuffer of(NamespaceName namespace, NamespaceState state, TargetQuery query, IntConsumer onNodesScanned) {
        Key key = new Key(namespace, query);
        CachedList cached = cache.getIfPresent(key);
        if (cached == null || cached.revision < state.revision()) {
            onNodesScanned.accept(state.nodes().size());
            // Build the list before inserting it into the cache. Building it inside a cache operation would hold a lock
            // that other namespaces also need.
            CachedList built = new CachedList(state.revision(), ByteBuffer.wrap(json(namespace, state, query)));
            cached = cache.asMap().merge(key, built, CachedList::orNewer);
        }
        return cached.json.duplicate();
    }

    private static byte[] json(NamespaceName namespace, NamespaceState state, TargetQuery query) {
        Node leader = state.leaderNode().orElse(null);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartArray();
            for (Node node : state.nodes().values()) {
                ThreadHeartbeat.reportProgress(); // Keeps the watchdog from mistaking a long loop for a hang.
                OptionalInt port = query.portOf(node);
                if (port.isPresent() && state.isReady(node)) {
                    write(
                            json,
                            HostPort.text(node.details().host(), port.getAsInt()),
                            TargetLabels.of(namespace, node, node.equals(leader)));
                }
            }
            json.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException("unexpected I/O error while writing to a byte array", e);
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
