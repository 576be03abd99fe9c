package io.rollcall.server.store.etcd;

import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import java.util.List;

/**
 * Receives the watched keys that are not part of the registry, from the same etcd watch that delivers the commits. Each
 * call happens after all commits that precede it in etcd's history have been applied. Calls are serialized. A listener
 * must ignore the keys that belong to other listeners.
 */
public interface KeyListener {
    /**
     * Called before the watch starts, and again whenever the watch has missed events.
     *
     * @param watched all watched keys, with their values at the etcd revision {@code revision}
     */
    void reset(List<KeyValue> watched, long revision);

    /** Called when a key was written or deleted. An event may be delivered twice. */
    void changed(Event event);
}
