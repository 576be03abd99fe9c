package io.rollcall.server.liveness;

import io.rollcall.peer.NamespaceSilences;
import io.rollcall.peer.SilencesReply;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * For how long nodes have been silent of which other gateways hear, as those told last. Coarse, for display alone: nothing is
 * decided by it. Thread-safe.
 */
public final class DistantSilences {
    /** A gateway that has told nothing for so long may not decide any more. */
    private static final Duration LONGEST_KEPT = Duration.ofMinutes(1);

    private final Ticker ticker;
    private final Map<NamespaceName, Told> namespaces = new ConcurrentHashMap<>();

    /** @param at when it was told */
    private record Told(Map<Integer, Integer> secondsByNode, long at) {}

    DistantSilences(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Takes what a gateway tells of the namespaces for which it decides. */
    public void told(SilencesReply reply) {
        long now = ticker.nanos();
        for (NamespaceSilences silences : reply.getNamespacesList()) {
            Map<Integer, Integer> secondsByNode = new HashMap<>();
            for (int i = 0; i < Math.min(silences.getNodeIdsCount(), silences.getSecondsCount()); i++) {
                secondsByNode.put(silences.getNodeIds(i), silences.getSeconds(i));
            }
            namespaces.put(new NamespaceName(silences.getNamespace()), new Told(secondsByNode, now));
        }
    }

    /** Returns a node's silence; empty: it was heard lately, or nothing is known. */
    Optional<Duration> of(NamespaceName namespace, NodeId node) {
        Told told = namespaces.get(namespace);
        long age = told == null ? 0 : ticker.nanos() - told.at();
        return told == null || age > LONGEST_KEPT.toNanos()
                ? Optional.empty()
                : Optional.ofNullable(told.secondsByNode().get(node.value()))
                        .map(seconds -> Duration.ofSeconds(seconds).plusNanos(age));
    }
}
