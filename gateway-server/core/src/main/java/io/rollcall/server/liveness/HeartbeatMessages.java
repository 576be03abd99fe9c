package io.rollcall.server.liveness;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.SessionEnd.Reason;
import io.rollcall.server.registry.grpc.ReplyEnvelope;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.SessionEnd;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Builds the replies to heartbeats. An acknowledgement depends only on the namespace's state, so one is built for each
 * state and sent to all nodes: a beat allocates almost nothing. Thread-safe.
 */
final class HeartbeatMessages {
    private final Registry registry;
    private final DuplicateNodes duplicates;
    private final ReplyEnvelope envelope;
    private final Map<NamespaceName, Acknowledgements> acknowledgements = new ConcurrentHashMap<>();

    /** @param duplicates notified of heartbeats of replaced sessions */
    HeartbeatMessages(Registry registry, DuplicateNodes duplicates) {
        this.registry = registry;
        this.duplicates = duplicates;
        this.envelope = new ReplyEnvelope(registry.id());
    }

    /** @param revision identifies the state: each change has its own */
    private record Acknowledgement(long revision, HeartbeatResponse response) {}

    /** The acknowledgements of one namespace: how many were sent, and the latest, which is sent again. */
    private static final class Acknowledgements {
        private final LongAdder sent = new LongAdder();
        private volatile @Nullable Acknowledgement latest;
    }

    /** @param counts whether the heartbeat keeps a lease alive */
    HeartbeatResponse answer(NamespaceName namespace, NodeId id, long incarnationNumber, boolean counts) {
        return counts ? acknowledged(namespace) : notFound(namespace, id, incarnationNumber);
    }

    HeartbeatResponse acknowledged(NamespaceName namespace) {
        NamespaceState state = registry.of(namespace).state();
        Acknowledgements all = acknowledgements.get(namespace);
        if (all == null) {
            all = acknowledgements.computeIfAbsent(namespace, absent -> new Acknowledgements());
        }
        all.sent.increment();
        Acknowledgement known = all.latest;
        if (known == null || known.revision() != state.revision()) {
            known = new Acknowledgement(
                    state.revision(),
                    encoded(response(state).setStatus("acknowledged").build()));
            all.latest = known;
        }
        return known.response();
    }

    /** Returns the same message, which keeps its texts in UTF-8 instead of encoding them each time that it is sent. */
    private static HeartbeatResponse encoded(HeartbeatResponse response) {
        return response.toBuilder()
                .setStatusBytes(response.getStatusBytes())
                .setRegistryIdBytes(response.getRegistryIdBytes())
                .build();
    }

    /** Returns how many heartbeats of a namespace were acknowledged. */
    long acknowledgements(NamespaceName namespace) {
        Acknowledgements all = acknowledgements.get(namespace);
        return all == null ? 0 : all.sent.sum();
    }

    HeartbeatResponse notFound(NamespaceName namespace, NodeId id, long incarnationNumber) {
        NamespaceState state = registry.of(namespace).state();
        Optional<Reason> reason = state.endedSessions().of(id, incarnationNumber);
        if (reason.filter(Reason.REPLACED::equals).isPresent()) {
            duplicates.heardAfterReplacement(namespace, id);
        }
        SessionEnd ended = reason.map(Reason::name).map(SessionEnd::valueOf).orElse(SessionEnd.UNKNOWN);
        return response(state).setStatus("not_found").setEnded(ended).build();
    }

    private HeartbeatResponse.Builder response(NamespaceState state) {
        return envelope.on(HeartbeatResponse.newBuilder(), state);
    }
}
