package io.rollcall.server.registry;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The in-memory data that the gateway's features keep for one namespace, such as rate limiters, counters and cached
 * replies. Deleting the namespace discards this object. A later namespace of the same name gets a new object and
 * inherits nothing (I1), even if a call that is still in progress writes to the old one.
 *
 * <p>A feature should define a class for its data and obtain the instance from {@link #get}, instead of keeping its own
 * map by namespace name. Thread-safe.
 */
public final class NamespaceRuntime {
    private final Map<Class<?>, Object> states = new ConcurrentHashMap<>();

    /**
     * Returns the namespace's instance of a class, and creates it on first use.
     *
     * @param create must neither block nor use this object
     */
    public <T> T get(Class<T> type, Supplier<T> create) {
        // Try Map.get first, because it never locks, whereas computeIfAbsent may. This method runs for every heartbeat.
        Object state = states.get(type);
        return type.cast(state != null ? state : states.computeIfAbsent(type, _ -> create.get()));
    }
}
