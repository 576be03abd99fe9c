package io.rollcall.server.base.reload;

import io.rollcall.server.base.config.GatewayConfig;
import java.util.List;

/**
 * A gateway component that can apply a changed configuration or changed credential files without a restart.
 * {@link Reloader} polls the files once a second, and calls all methods of this interface on the reloader thread.
 */
@FunctionalInterface
public interface Reloadable {
    /**
     * Applies the settings of a changed configuration that are relevant to this component. Must be idempotent: if any
     * component throws, the reloader calls this method again on all components at its next poll.
     */
    void configure(GatewayConfig changed);

    /** Returns the groups of files that this component reloads when they change. Each group is checked separately. */
    default List<WatchedFiles> files() {
        return List.of();
    }

    /** Starts fetching remote resources, such as signing keys, without blocking. Called on SIGHUP. */
    default void fetch() {}

    /**
     * Raises or clears alarms about expired certificates and revocation lists. Called each time the reloader polls the
     * files.
     */
    default void checkExpiry() {}
}
