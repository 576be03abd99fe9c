package io.rollcall.server.store.etcd;

import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import java.util.List;

/**
 * Receives changes to the etcd keys that gateways watch but that are not part of the registry, such as the keys that
 * name the owners of slots. These changes arrive on the same etcd watch as the registry's commits. The listener is
 * called for a change only after all commits that precede it in etcd's history have been applied.
 *
 * <p>Calls are serialized. Every listener receives all of these keys, and must ignore those that it does not handle.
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
