package io.rollcall.server.registry;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * What the gateway's features keep in memory about one namespace, such as rate limiters, counters and cached replies.
 * The deletion of the namespace drops this object, so that a later namespace of the same name inherits nothing (I1),
 * even from a call that is still in progress.
 *
 * <p>A feature keeps its state here in a class of its own, instead of in a map by namespace name. Thread-safe.
 */
public final class NamespaceRuntime {
    private final Map<Class<?>, Object> states = new ConcurrentHashMap<>();

    /**
     * Returns the namespace's instance of a class, and creates it on first use.
     *
     * @param create must neither block nor use this object
     */
    public <T> T get(Class<T> type, Supplier<T> create) {
        // Unlike computeIfAbsent, get never locks, and every heartbeat takes this path.
        Object state = states.get(type);
        return type.cast(state != null ? state : states.computeIfAbsent(type, absent -> create.get()));
    }
}
