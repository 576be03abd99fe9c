package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory copy of the etcd keys under one prefix, with their decoded values. An etcd watch keeps the copy up to
 * date. A value that cannot be decoded is logged and treated as missing instead of causing an error, because a
 * different gateway version may have written it. Thread-safe.
 */
public final class WatchedValues<T> implements KeyListener {
    private static final Logger log = LoggerFactory.getLogger(WatchedValues.class);

    private final ByteString prefix;
    private final Decoder<T> decoder;
    private final Map<ByteString, T> values = new ConcurrentHashMap<>();

    /** Converts a key's value. */
    public interface Decoder<T> {
        T decode(KeyValue value) throws IOException;
    }

    public WatchedValues(ByteString prefix, Decoder<T> decoder) {
        this.prefix = prefix;
        this.decoder = decoder;
    }

    /** Returns a live view of the values, in no particular order. */
    public Collection<T> all() {
        return Collections.unmodifiableCollection(values.values());
    }

    /**
     * Removes a value that the caller has just deleted in etcd, without waiting for the watch to report the deletion.
     * Does nothing if the key has received another value in the meantime.
     */
    public void remove(ByteString key, T value) {
        values.remove(key, value);
    }

    @Override
    public void reset(List<KeyValue> watched, long revision) {
        values.keySet().retainAll(watched.stream().map(KeyValue::getKey).collect(Collectors.toSet()));
        watched.forEach(this::put);
    }

    @Override
    public void changed(Event event) {
        if (event.getType() == Event.EventType.PUT) {
            put(event.getKv());
        } else {
            values.remove(event.getKv().getKey());
        }
    }

    private void put(KeyValue value) {
        if (value.getKey().startsWith(prefix)) {
            try {
                values.put(value.getKey(), decoder.decode(value));
            } catch (IOException e) {
                values.remove(value.getKey());
                log.warn(
                        "ignoring the unreadable etcd key {}: {}",
                        value.getKey().toStringUtf8(),
                        e.getMessage());
            }
        }
    }
}
