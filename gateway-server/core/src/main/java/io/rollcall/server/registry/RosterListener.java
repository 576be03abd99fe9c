package io.rollcall.server.registry;

import java.io.IOException;
import java.time.Instant;

/**
 * Receives the roster of a shared store, which lists every gateway that has used the store recently, whether or not
 * that gateway still runs. The audit log records the roster, so that verification can name a log that is missing.
 */
public interface RosterListener {

    /**
     * One gateway in the roster. The names of the components are stored as JSON field names, so they must not change.
     *
     * @param address the address to which nodes connect, or an empty string if the gateway has never opened its port
     * @param since the time at which the gateway first used the store, on its own clock
     * @param seen the time at which the gateway last updated this entry, on its own clock
     */
    record Entry(String gateway, String address, Instant since, Instant seen) {}

    /**
     * Called once at startup, before this gateway appears in the roster or owns a namespace.
     *
     * @throws IOException if the event cannot be recorded, in which case the gateway must not start
     */
    void joined(String gateway, String registryId) throws IOException;

    /** Called for each entry that is new or has changed, including this gateway's own entry. */
    void listed(Entry entry);
}
