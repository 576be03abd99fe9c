package io.rollcall.server.api.heartbeat;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.RecordGrantReceipt;
import io.rollcall.server.registry.Registry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the first heartbeat of a legacy client that holds the grant; see {@link RecordGrantReceipt}. Thread-safe. */
public final class GrantReceipts {
    private static final Logger log = LoggerFactory.getLogger(GrantReceipts.class);

    private final Registry registry;

    public GrantReceipts(Registry registry) {
        this.registry = registry;
    }

    /**
     * Handles a heartbeat without an incarnation. Does not wait for the commit, because heartbeats must succeed while the
     * store is down. The command is still queued before the registration of any later process.
     */
    public void onHeartbeat(NamespaceName name, Session session) {
        registry.find(name)
                .filter(namespace ->
                        RecordGrantReceipt.isDue(session, namespace.state().bootstrap()))
                .ifPresent(namespace -> namespace
                        .submit(new RecordGrantReceipt(session, registry.clock().instant()))
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                log.debug(
                                        "{}: cannot store a grant's receipt; the next heartbeat retries",
                                        name,
                                        failure);
                            }
                        }));
    }
}
