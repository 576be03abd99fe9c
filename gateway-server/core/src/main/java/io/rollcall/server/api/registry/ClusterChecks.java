package io.rollcall.server.api.registry;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.ClearConflict;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.SplitDetector;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically clears leader conflicts that have ended, in clusters whose protocol has no terms (L5). A conflict means
 * that two nodes both report themselves as the leader. It ends when one of them stops doing so. The gateway receives no
 * request at that moment, so it has to check periodically. Must be used by one thread at a time.
 */
public final class ClusterChecks {
    public static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Logger log = LoggerFactory.getLogger(ClusterChecks.class);

    private final Registry registry;
    private final SplitDetector splits;

    /**
     * The namespaces for which a {@code ClearConflict} command has been submitted, but has not completed yet. The check
     * skips them, so that it does not pile up further commands on a slow store.
     */
    private final Set<NamespaceName> pending = ConcurrentHashMap.newKeySet();

    public ClusterChecks(Registry registry, SplitDetector splits) {
        this.registry = registry;
        this.splits = splits;
    }

    /** Checks the namespaces that have a conflict. Does not wait for the changes to be committed. */
    public void run() {
        splits.expire();
        splits.inConflict()
                .forEach(name ->
                        registry.find(name).filter(NamespaceRegistry::isOwner).ifPresent(this::check));
    }

    private void check(NamespaceRegistry namespace) {
        NamespaceState state = namespace.state();
        if (!splits.hasConflictEnded(namespace, state.leader()) || !pending.add(namespace.name())) {
            return;
        }
        ClearConflict command = new ClearConflict(state.leader());
        namespace.submit(command).whenComplete((_, failure) -> {
            pending.remove(namespace.name());
            if (failure != null) {
                // Log this only at the debug level. A failing store has its own alarm, and this check runs four times
                // per second.
                log.atDebug()
                        .addKeyValue("namespace", namespace.name())
                        .setCause(failure)
                        .log("{}: failed to commit {}; the next check will retry", namespace.name(), command.name());
            }
        });
    }
}
