package io.rollcall.mesh;

import io.rollcall.server.mesh.MeshContext;
import io.rollcall.server.mesh.MeshStatus;
import io.rollcall.server.mesh.Nack;
import io.rollcall.server.namespace.NamespaceName;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * What the clients of one namespace share: its resources, the room for responses, and what clients have rejected.
 * Thread-safe.
 */
final class MeshNamespace {
    private final MeshContext gateway;
    private final ResponseRoom<AdsStream> room;
    private final Set<AdsStream> streams = ConcurrentHashMap.newKeySet();
    private final SharedResources resources;
    private final LongAdder nacks = new LongAdder();
    private volatile @Nullable Nack lastNack;

    MeshNamespace(NamespaceName name, MeshContext gateway) {
        this.gateway = gateway;
        this.room = new ResponseRoom<>(
                () -> gateway.mostUnread().applyAsLong(name) / 2, AdsStream::wake, gateway.timers(), gateway.nanos());
        this.resources = new SharedResources(() -> !streams.isEmpty(), gateway.timers(), gateway.nanos());
    }

    /** Returns the room for responses on their way. */
    ResponseRoom<AdsStream> room() {
        return room;
    }

    SharedResources resources() {
        return resources;
    }

    void opened(AdsStream stream) {
        streams.add(stream);
    }

    /** Forgets a stream that is over. May be called again. */
    void closed(AdsStream stream) {
        streams.remove(stream);
        room.close(stream);
        resources.releaseIfUnused();
    }

    void rejected(Nack nack) {
        nacks.increment();
        lastNack = nack;
        gateway.nacks().rejected(nack);
    }

    MeshStatus status() {
        return new MeshStatus(streams.size(), resources.leftOut(), nacks.sum(), Optional.ofNullable(lastNack));
    }
}
